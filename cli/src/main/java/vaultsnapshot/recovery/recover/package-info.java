/**
 * Plans how each path is recovered from a snapshot. Start reading at {@code PlannedRecover}.
 *
 * <ol>
 *   <li>{@code RecoverPlanner} runs the stages of planning. {@code Router} gives each requested
 *       path its {@code Route}.
 *   <li>Three subpackages compare items: {@code pause} those that are recovered in a pause, {@code
 *       api} those that Vault's API writes, and {@code identity} the entities and groups. All three
 *       record their decisions in the types of the subpackage {@code model}.
 *   <li>{@code ReferenceCheck} refuses what would break a working reference. The result is a {@code
 *       RecoverDetails}.
 *   <li>After the user has agreed, {@code recovery.apply} runs the plan's steps.
 * </ol>
 */
@NullMarked
package vaultsnapshot.recovery.recover;

import org.jspecify.annotations.NullMarked;
