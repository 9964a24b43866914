/**
 * Reads a snapshot's leases, including those of tokens. Start reading at {@link
 * vaultsnapshot.recovery.snapshot.leases.Leases}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.leases;

import org.jspecify.annotations.NullMarked;
