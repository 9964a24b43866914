/**
 * The commands {@code restore}, which replaces all data of a cluster, and {@code raft}. Start
 * reading at {@code RestoreCommand}.
 */
@NullMarked
package vaultsnapshot.cli.restore;

import org.jspecify.annotations.NullMarked;
