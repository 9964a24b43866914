/** Secrets engines and auth methods, as values. {@code SnapshotMounts} finds them in a snapshot. */
@NullMarked
package vaultsnapshot.recovery.snapshot.mounts;

import org.jspecify.annotations.NullMarked;
