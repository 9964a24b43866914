/**
 * Blocks a cluster's clients with rate limit quotas during a pause, and lets them in again. Start
 * reading at {@code ClientPause}, which stores the pause's state and closes the {@code PauseGate}.
 */
@NullMarked
package vaultsnapshot.recovery.gate;

import org.jspecify.annotations.NullMarked;
