/**
 * The code that {@code recover} and {@code undo} share to show, approve and apply a plan, and the
 * command {@code show}, which prints a saved plan for review. Start reading at {@link
 * vaultsnapshot.cli.approval.PlanExecution}.
 */
@NullMarked
package vaultsnapshot.cli.approval;

import org.jspecify.annotations.NullMarked;
