/**
 * Takes a backup, from the event to the receipt. Start reading at {@link
 * vaultsnapshot.core.backup.Backup}.
 */
@NullMarked
package vaultsnapshot.core.backup;

import org.jspecify.annotations.NullMarked;
