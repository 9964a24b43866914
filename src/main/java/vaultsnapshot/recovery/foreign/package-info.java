/**
 * Says what a file is that isn't a plain snapshot, and how to get the snapshot out of it. Start
 * reading at {@code ForeignFile}.
 */
@NullMarked
package vaultsnapshot.recovery.foreign;

import org.jspecify.annotations.NullMarked;
