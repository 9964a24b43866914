/** Compares two snapshots item by item. Its results contain no secrets. */
@NullMarked
package vaultsnapshot.recovery.diff;

import org.jspecify.annotations.NullMarked;
