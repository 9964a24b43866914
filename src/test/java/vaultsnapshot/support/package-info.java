/**
 * What tests share: real servers, fakes for faults, IAM policies, and a cluster with one of
 * everything.
 */
package vaultsnapshot.support;
