/**
 * Maps storage records to the items that users know, such as secrets, roles and groups, and to
 * their API paths. {@link vaultsnapshot.recovery.snapshot.items.ItemTable} has all the rules, and
 * {@link vaultsnapshot.recovery.snapshot.items.StorageKeyParser} applies them to a snapshot.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.items;

import org.jspecify.annotations.NullMarked;
