/** Reads whether a stack's backups are healthy, today and in the past. Knows no terminal. */
@NullMarked
package vaultsnapshot.stack.status;

import org.jspecify.annotations.NullMarked;
