/**
 * Reverts the changes made during an incident, and keeps the work done since. Start reading at
 * {@code PlannedUndo}.
 *
 * <ol>
 *   <li>{@code Incident} reads what has changed between two snapshots, and the same items from a
 *       fresh one.
 *   <li>The package {@code merge} decides which writes are wanted, and what is a conflict.
 *   <li>{@code UndoRouter} chooses the API or the pause for each write. {@code UndoPlanner} refuses
 *       what can't work. {@code UndoSteps} turns the API's writes into steps.
 *   <li>After the user has agreed, {@code recovery.apply} runs the steps.
 *   <li>The {@code UndoVerdict} is the same merge with another fresh snapshot.
 * </ol>
 */
@NullMarked
package vaultsnapshot.recovery.undo;

import org.jspecify.annotations.NullMarked;
