/**
 * Compares the plans that {@code recover} makes from different snapshots, while it searches for the
 * right one. Start reading at {@link vaultsnapshot.recovery.search.PlanComparer}.
 */
@NullMarked
package vaultsnapshot.recovery.search;

import org.jspecify.annotations.NullMarked;
