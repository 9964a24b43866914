/**
 * Plans how each path comes back from a snapshot, and writes those that need no pause.
 *
 * <ol>
 *   <li>{@code PathPlanner} chooses one of three ways for each path that the user has typed.
 *   <li>{@code ApiPlanner} finds the items that Vault's API can write, and {@code RecordPlanner}
 *       those that come back as their stored records. A whole engine needs no search.
 *   <li>{@code PlanBuilder} decides for each item whether to add, replace, keep or refuse it. The
 *       result is a {@code RecoveryPlan}.
 *   <li>{@code Recovery} writes the items of the API. The package {@code pause} writes the others.
 * </ol>
 */
@NullMarked
package vaultsnapshot.recovery.recover;

import org.jspecify.annotations.NullMarked;
