/**
 * Prints the commands that the CLI suggests, so that they work when pasted. {@code RawCommandLine}
 * derives them from a mistyped one.
 */
@NullMarked
package vaultsnapshot.cli.advice;

import org.jspecify.annotations.NullMarked;
