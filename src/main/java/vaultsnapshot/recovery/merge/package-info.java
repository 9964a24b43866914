/**
 * Decides what {@code undo} reverts, from three states of a cluster. For {@code recover}, the last
 * two are the same. It reads no snapshot and asks no server. Start reading at {@link
 * vaultsnapshot.recovery.merge.Merge}, and then at {@link vaultsnapshot.recovery.merge.FieldMerge}.
 */
@NullMarked
package vaultsnapshot.recovery.merge;

import org.jspecify.annotations.NullMarked;
