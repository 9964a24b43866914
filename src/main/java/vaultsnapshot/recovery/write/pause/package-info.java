/** Pauses the clients, and restores a fresh snapshot to which the lost data was added. */
@NullMarked
package vaultsnapshot.recovery.write.pause;

import org.jspecify.annotations.NullMarked;
