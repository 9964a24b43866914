/** Finds the cluster's active node. Start reading at {@code ClusterDiscovery}. */
@NullMarked
package vaultsnapshot.core.vault.discovery;

import org.jspecify.annotations.NullMarked;
