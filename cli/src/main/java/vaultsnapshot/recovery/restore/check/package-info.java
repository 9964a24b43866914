/** Checks that a cluster can take a snapshot. Start reading at {@code TargetCheck}. */
@NullMarked
package vaultsnapshot.recovery.restore.check;

import org.jspecify.annotations.NullMarked;
