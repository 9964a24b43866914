/** What a running cluster has and does: its nodes, plugins, rate limits and requests. */
@NullMarked
package vaultsnapshot.recovery.cluster;

import org.jspecify.annotations.NullMarked;
