/**
 * Reads secrets from a snapshot with the cluster's unseal keys, without a server. Start reading at
 * {@link vaultsnapshot.recovery.contents.SealedSnapshot}.
 */
@NullMarked
package vaultsnapshot.recovery.contents;

import org.jspecify.annotations.NullMarked;
