/** The commands that bring single items and mounts back into a running cluster. */
@NullMarked
package vaultsnapshot.cli.recover;

import org.jspecify.annotations.NullMarked;
