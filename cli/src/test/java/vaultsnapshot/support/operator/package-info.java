/**
 * A real cluster with backups, and an operator who repairs it. Start with {@code OperatedCluster}.
 */
package vaultsnapshot.support.operator;
