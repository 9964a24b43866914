/**
 * What {@code recover} and {@code undo} share: a plan is shown, approved and written. {@code show}
 * presents a saved plan to its reviewer. Start reading at {@link
 * vaultsnapshot.cli.approval.PlanExecution}.
 */
@NullMarked
package vaultsnapshot.cli.approval;

import org.jspecify.annotations.NullMarked;
