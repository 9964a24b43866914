/** Compares two snapshots item by item. Its results contain no secrets. */
@NullMarked
package vaultsnapshot.recovery.inspect.diff;

import org.jspecify.annotations.NullMarked;
