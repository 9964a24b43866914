/**
 * Reads and controls a running cluster: its nodes, plugins, rate limit quotas and in-flight
 * requests. Start reading at {@code TargetCluster}. {@code RequiredCapabilities} lists what a token
 * needs.
 */
@NullMarked
package vaultsnapshot.recovery.cluster;

import org.jspecify.annotations.NullMarked;
