/**
 * Compares and writes each kind of item that Vault's API can bring back. {@code ApiItems} lists
 * them.
 */
@NullMarked
package vaultsnapshot.recovery.api;

import org.jspecify.annotations.NullMarked;
