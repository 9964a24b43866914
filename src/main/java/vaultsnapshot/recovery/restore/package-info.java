/**
 * Restores a cluster from a snapshot. Start reading at {@code RestorePlan}, which says what will
 * happen. {@code TargetCheck} checks the cluster first, and {@code Restore} sends the snapshot.
 */
@NullMarked
package vaultsnapshot.recovery.restore;

import org.jspecify.annotations.NullMarked;
