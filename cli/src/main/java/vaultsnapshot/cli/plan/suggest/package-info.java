/** Derives suggested commands from the running one. Start at {@code SuggestedCommand}. */
@NullMarked
package vaultsnapshot.cli.plan.suggest;

import org.jspecify.annotations.NullMarked;
