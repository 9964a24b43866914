/**
 * The {@code vault-snapshot} command. Start reading at {@code Main}. {@code Commands} lists all
 * commands.
 */
@NullMarked
package vaultsnapshot.cli;

import org.jspecify.annotations.NullMarked;
