/**
 * The command {@code recover}, and its search through older snapshots. Start reading at {@link
 * vaultsnapshot.cli.recover.RecoverCommand}.
 */
@NullMarked
package vaultsnapshot.cli.recover;

import org.jspecify.annotations.NullMarked;
