/** The commands that replace all data of a cluster, and {@code raft}. */
@NullMarked
package vaultsnapshot.cli.restore;

import org.jspecify.annotations.NullMarked;
