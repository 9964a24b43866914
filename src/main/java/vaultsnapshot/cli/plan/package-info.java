/**
 * Renders the plans and results of {@code recover} and {@code undo} as text or JSON, and reads
 * saved plans. Nothing here contacts a server. Start reading at {@link
 * vaultsnapshot.cli.plan.PlanRenderer}, and for suggested commands at {@link
 * vaultsnapshot.cli.plan.SuggestedCommand}.
 */
@NullMarked
package vaultsnapshot.cli.plan;

import org.jspecify.annotations.NullMarked;
