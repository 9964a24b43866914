/**
 * Decides what {@code undo} reverts, by a three-way merge of a cluster's states before the
 * incident, after it, and now. The {@code recover} command uses the current state for both of the
 * last two. This package reads no snapshot and sends no request. Start reading at {@link
 * vaultsnapshot.recovery.merge.MergeResult}, and then at {@link
 * vaultsnapshot.recovery.merge.FieldMerge}.
 */
@NullMarked
package vaultsnapshot.recovery.merge;

import org.jspecify.annotations.NullMarked;
