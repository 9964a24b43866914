/**
 * The rule that {@code recover} and {@code undo} don't recreate an item without what restricted it
 * in the snapshot. Start reading at {@code RestrictionCheck}.
 */
@NullMarked
package vaultsnapshot.recovery.restrictions;

import org.jspecify.annotations.NullMarked;
