/**
 * Options and prompts that several commands share. {@code SnapshotReadOptions} selects a snapshot,
 * and {@code ClusterLogin} connects to the cluster.
 */
@NullMarked
package vaultsnapshot.cli.options;

import org.jspecify.annotations.NullMarked;
