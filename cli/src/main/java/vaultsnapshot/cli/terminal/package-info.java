/**
 * Asks questions and shows texts and progress on the user's terminal. Start reading at {@code
 * CommandContext}, which every command receives.
 */
@NullMarked
package vaultsnapshot.cli.terminal;

import org.jspecify.annotations.NullMarked;
