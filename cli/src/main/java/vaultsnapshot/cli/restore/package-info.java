/**
 * The commands {@code restore}, which replaces all data of a cluster, and {@code raft}. Start
 * reading at {@code RestoreCommand}. {@code RestorePreparation} makes the plan, and {@code
 * RestoreExecution} carries it out.
 */
@NullMarked
package vaultsnapshot.cli.restore;

import org.jspecify.annotations.NullMarked;
