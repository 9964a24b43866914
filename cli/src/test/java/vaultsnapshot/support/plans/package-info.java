/** Sample plans, merges and comparisons, for tests without a server. */
package vaultsnapshot.support.plans;
