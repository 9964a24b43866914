/**
 * Compares the contents of a snapshot with a live cluster and writes them back. A new kind of item
 * implements {@code Items}, and gets a line in {@code RecoveryRequest.itemReader}.
 */
@NullMarked
package vaultsnapshot.recover;

import org.jspecify.annotations.NullMarked;
