/**
 * Compares two snapshots item by item. Its results contain no secrets. Start reading at {@code
 * SnapshotDiff}. {@code SnapshotComparer} finds the records that differ, and {@code
 * ItemChangeCollector} joins them into items.
 */
@NullMarked
package vaultsnapshot.recovery.inspect.diff;

import org.jspecify.annotations.NullMarked;
