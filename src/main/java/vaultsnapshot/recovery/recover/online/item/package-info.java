/** What all kinds of items share: an engine of the snapshot, and which of its items are wanted. */
@NullMarked
package vaultsnapshot.recovery.recover.online.item;

import org.jspecify.annotations.NullMarked;
