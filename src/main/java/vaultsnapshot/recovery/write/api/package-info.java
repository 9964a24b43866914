/**
 * Compares single items with the running cluster, and writes them through Vault's API. {@code
 * ApiComparer} finds the class for a stored item.
 */
@NullMarked
package vaultsnapshot.recovery.write.api;

import org.jspecify.annotations.NullMarked;
