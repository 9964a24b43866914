/**
 * Plans what is recovered as stored records, which needs a pause and no code for each type of
 * mount. Start reading at {@link vaultsnapshot.recovery.recover.pause.PausePlanner}. The package
 * {@code recovery.pause} writes the result.
 */
@NullMarked
package vaultsnapshot.recovery.recover.pause;

import org.jspecify.annotations.NullMarked;
