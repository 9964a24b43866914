/** Logs in to Vault with any of the supported auth methods. Start reading at {@code LoginApi}. */
@NullMarked
package vaultsnapshot.core.vault.login;

import org.jspecify.annotations.NullMarked;
