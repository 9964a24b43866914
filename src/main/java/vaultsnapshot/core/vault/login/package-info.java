/** Logs in to Vault with any of the supported auth methods. */
@NullMarked
package vaultsnapshot.core.vault.login;

import org.jspecify.annotations.NullMarked;
