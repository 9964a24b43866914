/**
 * Changes a decrypted snapshot: for another cluster, or to add lost mounts to it. Start reading at
 * {@code SnapshotRewriter} for a restore, or at {@code SnapshotMerge} for a pause.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.edit;

import org.jspecify.annotations.NullMarked;
