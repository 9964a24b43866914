/**
 * Restores a cluster from a snapshot. Start reading at {@code RestorePlan}, which says what will
 * happen. The subpackages check the cluster, work out the consequences, and send the snapshot.
 */
@NullMarked
package vaultsnapshot.recovery.restore;

import org.jspecify.annotations.NullMarked;
