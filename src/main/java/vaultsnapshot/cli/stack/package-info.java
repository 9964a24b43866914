/** The commands that set up and check a deployed stack. */
@NullMarked
package vaultsnapshot.cli.stack;

import org.jspecify.annotations.NullMarked;
