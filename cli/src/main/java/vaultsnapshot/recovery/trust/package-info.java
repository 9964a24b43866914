/**
 * Opens stored snapshots, and checks whether they can be trusted. Start reading at {@link
 * vaultsnapshot.recovery.trust.SnapshotGate}. {@code RecoverChecks}, {@code UndoChecks} and {@code
 * RestoreChecks} have the further steps of the commands that write.
 */
@NullMarked
package vaultsnapshot.recovery.trust;

import org.jspecify.annotations.NullMarked;
