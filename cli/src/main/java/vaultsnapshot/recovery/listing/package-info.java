/**
 * Lists and chooses the function's snapshots for a person. {@code SnapshotPageReader} reads the
 * rows of {@code list}, and {@code NewestSnapshot} chooses a snapshot by its time.
 */
@NullMarked
package vaultsnapshot.recovery.listing;

import org.jspecify.annotations.NullMarked;
