/**
 * Reads a cluster's Vault credentials from Secrets Manager. No message contains a value of the
 * secret. Start reading at {@code ClusterSecretReader}.
 */
@NullMarked
package vaultsnapshot.core.secret;

import org.jspecify.annotations.NullMarked;
