/**
 * What several commands need of a running cluster: snapshots to read, the backup before a write,
 * and the messages about sending it a snapshot.
 */
@NullMarked
package vaultsnapshot.cli.cluster;

import org.jspecify.annotations.NullMarked;
