/** Asks questions and shows texts and progress on the user's terminal. */
@NullMarked
package vaultsnapshot.cli.terminal;

import org.jspecify.annotations.NullMarked;
