/**
 * Chooses the keys that open a command's snapshots, and has the rules against forged ones. Start
 * with {@link vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.unseal;

import org.jspecify.annotations.NullMarked;
