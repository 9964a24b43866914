/**
 * The command {@code undo}, and the choice of its period. Start reading at {@link
 * vaultsnapshot.cli.undo.UndoCommand}.
 */
@NullMarked
package vaultsnapshot.cli.undo;

import org.jspecify.annotations.NullMarked;
