/** Compares and writes the CAs, keys and roles of a PKI engine through Vault's API. */
@NullMarked
package vaultsnapshot.recovery.recover.online.pki;

import org.jspecify.annotations.NullMarked;
