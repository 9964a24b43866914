/**
 * Sends a snapshot to a cluster, and waits until it is applied. Start reading at {@code Restore}.
 */
@NullMarked
package vaultsnapshot.recovery.restore.send;

import org.jspecify.annotations.NullMarked;
