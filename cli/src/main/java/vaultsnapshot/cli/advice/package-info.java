/** Prints the commands that the CLI suggests, so that they work when pasted. */
@NullMarked
package vaultsnapshot.cli.advice;

import org.jspecify.annotations.NullMarked;
