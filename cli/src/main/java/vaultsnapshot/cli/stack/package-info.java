/**
 * The commands that set up a stack, check it, show its status and invoke its backup function. Start
 * reading at {@code SetupCommand}. {@code StackOptions} finds the stack for {@code check} and
 * {@code backup}.
 */
@NullMarked
package vaultsnapshot.cli.stack;

import org.jspecify.annotations.NullMarked;
