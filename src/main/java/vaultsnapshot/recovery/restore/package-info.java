/** Restores a cluster from a snapshot. */
@NullMarked
package vaultsnapshot.recovery.restore;

import org.jspecify.annotations.NullMarked;
