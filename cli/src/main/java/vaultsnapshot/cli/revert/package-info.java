/**
 * Lets the user revert a run of {@code recover} or {@code undo}. Start reading at {@link
 * vaultsnapshot.cli.revert.RevertibleWriter}.
 */
@NullMarked
package vaultsnapshot.cli.revert;

import org.jspecify.annotations.NullMarked;
