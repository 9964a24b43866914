/**
 * Identifies a file that isn't a plain snapshot, and suggests how to extract the snapshot from it.
 * Start reading at {@code UnusableFileAdvice}.
 */
@NullMarked
package vaultsnapshot.recovery.foreign;

import org.jspecify.annotations.NullMarked;
