/** The wording of a plan's notes, for both text and JSON. Start reading at {@code NoteRenderer}. */
@NullMarked
package vaultsnapshot.cli.plan.notes;

import org.jspecify.annotations.NullMarked;
