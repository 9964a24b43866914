/**
 * Reads secrets from a snapshot with the cluster's unseal keys, without a server. Start reading at
 * {@link vaultsnapshot.recovery.snapshot.SealedSnapshot}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot;

import org.jspecify.annotations.NullMarked;
