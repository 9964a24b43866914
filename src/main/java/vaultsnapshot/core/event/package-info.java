/** Reads and validates the functions' events. Start reading at {@code EventReader}. */
@NullMarked
package vaultsnapshot.core.event;

import org.jspecify.annotations.NullMarked;
