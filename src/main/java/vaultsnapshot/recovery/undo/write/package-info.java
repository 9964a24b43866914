/**
 * Turns the writes of an undo that need no pause into steps. Each first checks that the cluster
 * still has the state that the merge saw. Start reading at {@link
 * vaultsnapshot.recovery.undo.write.UndoSteps}.
 */
@NullMarked
package vaultsnapshot.recovery.undo.write;

import org.jspecify.annotations.NullMarked;
