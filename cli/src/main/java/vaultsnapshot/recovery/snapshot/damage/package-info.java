/**
 * Finds the records that don't decrypt, and their items. Start reading at {@code DecryptionScan}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.damage;

import org.jspecify.annotations.NullMarked;
