/**
 * Opens stored snapshots, and checks whether they can be trusted. Start reading at {@link
 * vaultsnapshot.recovery.trust.SnapshotGate}.
 */
@NullMarked
package vaultsnapshot.recovery.trust;

import org.jspecify.annotations.NullMarked;
