/**
 * The commands that set up, check and start a deployed stack. Start reading at {@code
 * SetupCommand}. {@code StackOptions} finds the stack for the other commands.
 */
@NullMarked
package vaultsnapshot.cli.stack;

import org.jspecify.annotations.NullMarked;
