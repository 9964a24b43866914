/**
 * Sends requests to Vault and explains its errors. Tokens are sent only to trusted hosts, and only
 * over TLS unless the host is a loopback address. Start reading at {@code RequestSender}, which
 * follows redirects. {@code HttpTransport} sends each single request.
 */
@NullMarked
package vaultsnapshot.core.vault.http;

import org.jspecify.annotations.NullMarked;
