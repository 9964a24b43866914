/** A cluster in the shape that users have. Start reading at {@code ProductionCluster}. */
package vaultsnapshot.support.production;
