/**
 * The snapshots in the bucket with their receipts, and the tags that let old snapshots expire.
 * Start reading at {@code SnapshotCatalog}. {@code Retention} decides how long each snapshot is
 * retained, and {@code RetentionTagger} applies that.
 */
@NullMarked
package vaultsnapshot.core.catalog;

import org.jspecify.annotations.NullMarked;
