/** Plans how each path comes back from a snapshot, and writes those that need no pause. */
@NullMarked
package vaultsnapshot.recovery.recover;

import org.jspecify.annotations.NullMarked;
