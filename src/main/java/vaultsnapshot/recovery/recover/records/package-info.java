/**
 * Plans what comes back as stored records, which needs a pause and no code for each engine. Start
 * reading at {@link vaultsnapshot.recovery.recover.records.PausePlanner}. The package {@code
 * write.pause} writes the result.
 */
@NullMarked
package vaultsnapshot.recovery.recover.records;

import org.jspecify.annotations.NullMarked;
