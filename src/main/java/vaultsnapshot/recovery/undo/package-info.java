/**
 * Chooses what {@code undo} takes back, and checks the result. The planner of {@code recover} does
 * the rest. Start reading at {@link vaultsnapshot.recovery.undo.Undo}.
 */
@NullMarked
package vaultsnapshot.recovery.undo;

import org.jspecify.annotations.NullMarked;
