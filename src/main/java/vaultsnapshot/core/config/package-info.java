/**
 * Reads and validates environment variables, Lambda events and the cluster's Secrets Manager
 * secret. One error message reports all problems, and no message contains a value of the secret.
 * Start reading at {@code Settings}. {@code EventReader} reads events, and {@code
 * ClusterSecretReader} reads the secret.
 */
@NullMarked
package vaultsnapshot.core.config;

import org.jspecify.annotations.NullMarked;
