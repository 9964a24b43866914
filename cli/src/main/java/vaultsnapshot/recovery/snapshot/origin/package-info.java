/**
 * Finds out which cluster and server a snapshot comes from. {@code SnapshotOrigin} needs no keys,
 * and {@code Provenance} compares them.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.origin;

import org.jspecify.annotations.NullMarked;
