/**
 * Unpacks a snapshot into an indexed temporary file, for commands that read it several times. Start
 * reading at {@code UnpackedArchive}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.unpacked;

import org.jspecify.annotations.NullMarked;
