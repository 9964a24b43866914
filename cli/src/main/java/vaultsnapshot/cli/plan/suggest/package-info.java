/**
 * Derives suggested commands from the running {@code recover} or {@code undo}. Start reading at
 * {@code SuggestedCommand}.
 */
@NullMarked
package vaultsnapshot.cli.plan.suggest;

import org.jspecify.annotations.NullMarked;
