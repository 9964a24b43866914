/**
 * Applies an approved plan, for both {@code recover} and {@code undo}. This package decides the
 * order of writes and how to continue after a failure, and has no code for specific kinds of item.
 * Start reading at {@link vaultsnapshot.recovery.apply.PlanRunner}.
 */
@NullMarked
package vaultsnapshot.recovery.apply;

import org.jspecify.annotations.NullMarked;
