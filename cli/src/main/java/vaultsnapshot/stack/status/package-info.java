/**
 * Reads whether a stack's backups are healthy, now and in the past. Does no terminal I/O. Start
 * reading at {@code StatusReader}, which returns a {@code BackupStatus}. {@code HealthHistory} has
 * the past days.
 */
@NullMarked
package vaultsnapshot.stack.status;

import org.jspecify.annotations.NullMarked;
