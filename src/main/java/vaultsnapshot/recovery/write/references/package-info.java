/**
 * Keeps a recovery from breaking what works. Items name each other by IDs, and an item that is
 * created again gets a new one. Start reading at {@link
 * vaultsnapshot.recovery.write.references.ReferenceCheck}.
 */
@NullMarked
package vaultsnapshot.recovery.write.references;

import org.jspecify.annotations.NullMarked;
