/**
 * Arguments and questions that several commands share. {@code SnapshotOption} selects a snapshot,
 * and {@code ClusterLogin} reaches the cluster.
 */
@NullMarked
package vaultsnapshot.cli.options;

import org.jspecify.annotations.NullMarked;
