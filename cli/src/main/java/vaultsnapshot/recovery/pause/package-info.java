/**
 * Pauses the clients, and restores a fresh snapshot to which the lost data was added. Start reading
 * at {@code PauseRunner}.
 */
@NullMarked
package vaultsnapshot.recovery.pause;

import org.jspecify.annotations.NullMarked;
