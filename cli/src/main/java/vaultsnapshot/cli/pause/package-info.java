/**
 * The messages about a pause, the JSON record of a run, and the command {@code end-pause}. Start
 * reading at {@link vaultsnapshot.cli.pause.PauseReporter}.
 */
@NullMarked
package vaultsnapshot.cli.pause;

import org.jspecify.annotations.NullMarked;
