/** The commands that set up, check and start a deployed stack. */
@NullMarked
package vaultsnapshot.cli.stack;

import org.jspecify.annotations.NullMarked;
