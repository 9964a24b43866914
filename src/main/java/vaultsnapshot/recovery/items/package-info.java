/**
 * Knows which stored records form an item, such as a secret, a role or a group, and its path.
 * {@link vaultsnapshot.recovery.items.ItemTable} has all rules, and {@link
 * vaultsnapshot.recovery.items.RecordNames} applies them to a snapshot.
 */
@NullMarked
package vaultsnapshot.recovery.items;

import org.jspecify.annotations.NullMarked;
