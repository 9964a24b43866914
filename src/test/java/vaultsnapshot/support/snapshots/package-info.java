/** Recorded and generated snapshots. Those that need decrypting are in the module cli. */
package vaultsnapshot.support.snapshots;
