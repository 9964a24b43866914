/**
 * Applies an approved plan, for both {@code recover} and {@code undo}. It knows the order of writes
 * and what a failure means, but no kind of item. Start reading at {@link
 * vaultsnapshot.recovery.apply.PlanRunner}.
 */
@NullMarked
package vaultsnapshot.recovery.apply;

import org.jspecify.annotations.NullMarked;
