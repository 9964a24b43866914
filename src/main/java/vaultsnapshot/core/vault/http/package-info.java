/**
 * Sends requests to Vault and explains its errors. Tokens are sent only to trusted hosts, and only
 * over TLS.
 */
@NullMarked
package vaultsnapshot.core.vault.http;

import org.jspecify.annotations.NullMarked;
