/**
 * Plans how each path is recovered from a snapshot. Start reading at {@code RecoverRun}.
 *
 * <ol>
 *   <li>{@code RecoverPlanner} lists the steps. {@code Router} gives each typed path its {@code
 *       Route}.
 *   <li>The package {@code recover.pause} compares what is recovered in a pause, and {@code api}
 *       what Vault's API writes. {@code identity} has entities and groups. All put their decisions
 *       into the types of {@code model}.
 *   <li>{@code ReferenceCheck} refuses what would break a working reference. The result is a {@code
 *       RecoveryPlan}.
 *   <li>After the user has agreed, {@code recovery.apply} runs its steps.
 * </ol>
 */
@NullMarked
package vaultsnapshot.recovery.recover;

import org.jspecify.annotations.NullMarked;
