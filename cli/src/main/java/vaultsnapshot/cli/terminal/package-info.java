/**
 * Reads answers from the user's terminal, and lays out texts for it. Commands do both through
 * {@code CommandContext}.
 */
@NullMarked
package vaultsnapshot.cli.terminal;

import org.jspecify.annotations.NullMarked;
