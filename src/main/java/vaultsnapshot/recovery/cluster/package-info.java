/**
 * What a running cluster has and does: its nodes, plugins, rate limits and requests. Start reading
 * at {@code TargetCluster}. {@code ClientPause} blocks clients with quotas, and {@code
 * RequiredCapabilities} lists what a token needs.
 */
@NullMarked
package vaultsnapshot.recovery.cluster;

import org.jspecify.annotations.NullMarked;
