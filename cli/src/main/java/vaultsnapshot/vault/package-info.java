/**
 * The requests to Vault that only the CLI sends, built on {@code VaultClient} and {@code
 * VaultSession}. Start reading at {@code LogicalApi}. {@code VaultVariables} reads the user's
 * connection settings.
 */
@NullMarked
package vaultsnapshot.vault;

import org.jspecify.annotations.NullMarked;
