/**
 * The help, version and shell completion commands, and the error messages for invalid arguments.
 * Start reading at {@code HelpOverview}.
 */
@NullMarked
package vaultsnapshot.cli.help;

import org.jspecify.annotations.NullMarked;
