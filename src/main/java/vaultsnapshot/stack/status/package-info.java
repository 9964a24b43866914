/**
 * Reads whether a stack's backups are healthy, today and in the past. Knows no terminal. Start
 * reading at {@code StatusReader}, which returns a {@code ClusterStatus}. {@code History} has the
 * past days.
 */
@NullMarked
package vaultsnapshot.stack.status;

import org.jspecify.annotations.NullMarked;
