/**
 * Compares the contents of a snapshot with a live cluster and writes them back. {@code Items} lists
 * the kinds of data.
 */
@NullMarked
package vaultsnapshot.recovery.recover;

import org.jspecify.annotations.NullMarked;
