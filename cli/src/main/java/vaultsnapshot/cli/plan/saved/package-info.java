/** Saved plans, and plans and results as JSON. Start reading at {@code SavedPlan}. */
@NullMarked
package vaultsnapshot.cli.plan.saved;

import org.jspecify.annotations.NullMarked;
