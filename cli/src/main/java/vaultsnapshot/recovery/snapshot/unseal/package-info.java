/**
 * Chooses the keys that decrypt a command's snapshots (entered keys, external seal keys or spare
 * keys), and guards against forged snapshots. Start reading at {@link
 * vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.unseal;

import org.jspecify.annotations.NullMarked;
