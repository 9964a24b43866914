/**
 * Compares single items from a snapshot with the running cluster, and writes them through Vault's
 * API. Start reading at {@code ApiComparer}, which dispatches a stored item to the class for its
 * type.
 */
@NullMarked
package vaultsnapshot.recovery.write.api;

import org.jspecify.annotations.NullMarked;
