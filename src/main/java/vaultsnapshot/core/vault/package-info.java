/**
 * The client for Vault and OpenBao. Start reading at {@code VaultClient}. A {@code VaultSession}
 * makes the calls of one token.
 */
@NullMarked
package vaultsnapshot.core.vault;

import org.jspecify.annotations.NullMarked;
