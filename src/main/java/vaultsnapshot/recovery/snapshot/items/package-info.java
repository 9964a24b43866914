/**
 * Knows which stored records form an item, such as a secret, a role or a group, and its path.
 * {@link vaultsnapshot.recovery.snapshot.items.ItemTable} has all rules, and {@link
 * vaultsnapshot.recovery.snapshot.items.RecordNames} applies them to a snapshot.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.items;

import org.jspecify.annotations.NullMarked;
