/** Help, version, completion and argument errors. Start reading at {@code HelpOverview}. */
@NullMarked
package vaultsnapshot.cli.help;

import org.jspecify.annotations.NullMarked;
