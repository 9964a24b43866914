/**
 * Modifies a decrypted snapshot. Start reading at {@code SnapshotRewriter}, which adapts a snapshot
 * for a restore into another cluster, or at {@code SnapshotMerge}, which adds lost mounts and
 * records to a fresh snapshot during a pause.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.edit;

import org.jspecify.annotations.NullMarked;
