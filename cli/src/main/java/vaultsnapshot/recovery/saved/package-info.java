/**
 * Decides whether a saved plan is still current. {@code cli.plan} reads and writes the file. Start
 * reading at {@link vaultsnapshot.recovery.saved.SavedPlanCheck}.
 */
@NullMarked
package vaultsnapshot.recovery.saved;

import org.jspecify.annotations.NullMarked;
