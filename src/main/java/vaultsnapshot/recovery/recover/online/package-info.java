/**
 * Compares and writes each kind of item that Vault's API can bring back. {@code ApiItems} lists
 * them.
 */
@NullMarked
package vaultsnapshot.recovery.recover.online;

import org.jspecify.annotations.NullMarked;
