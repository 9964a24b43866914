/**
 * Makes spare keys, and decrypts snapshots with them. Start reading at {@link
 * vaultsnapshot.recovery.snapshot.spare.SpareKeyMaker}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.spare;

import org.jspecify.annotations.NullMarked;
