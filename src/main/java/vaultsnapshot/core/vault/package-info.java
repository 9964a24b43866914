/**
 * The client for Vault and OpenBao. Start reading at {@code VaultClient}. A {@code VaultSession}
 * sends requests to the active node with one token.
 */
@NullMarked
package vaultsnapshot.core.vault;

import org.jspecify.annotations.NullMarked;
