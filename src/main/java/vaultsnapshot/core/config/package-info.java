/**
 * Reads and validates environment variables, events and the cluster's secret. One message reports
 * all problems, and no message contains a value of the secret. Start reading at {@code Settings}.
 * {@code EventReader} reads events, and {@code ClusterSecretReader} the secret.
 */
@NullMarked
package vaultsnapshot.core.config;

import org.jspecify.annotations.NullMarked;
