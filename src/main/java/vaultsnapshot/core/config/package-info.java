/**
 * Reads and validates environment variables, events and the cluster's secret. One message reports
 * all problems, and no message contains a value of the secret.
 */
@NullMarked
package vaultsnapshot.core.config;

import org.jspecify.annotations.NullMarked;
