/** The client for Vault and OpenBao. */
@NullMarked
package vaultsnapshot.core.vault;

import org.jspecify.annotations.NullMarked;
