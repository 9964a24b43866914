/** The wording of a plan's notes, for both text and JSON. Start reading at {@code NoteText}. */
@NullMarked
package vaultsnapshot.cli.plan.notes;

import org.jspecify.annotations.NullMarked;
