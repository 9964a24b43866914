/**
 * Plans what {@code recover} writes directly as storage records. That requires a pause, but works
 * without specific code for each type of mount. Start reading at {@link
 * vaultsnapshot.recovery.recover.records.PausePlanner}. The package {@code recovery.pause} performs
 * the writes.
 */
@NullMarked
package vaultsnapshot.recovery.recover.records;

import org.jspecify.annotations.NullMarked;
