/** What all kinds of items share: the form of an item, and the running engine that gets it. */
@NullMarked
package vaultsnapshot.recovery.recover.online.item;

import org.jspecify.annotations.NullMarked;
