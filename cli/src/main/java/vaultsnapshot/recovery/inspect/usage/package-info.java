/**
 * Breaks down a snapshot's size by mount and path. Start reading at {@link
 * vaultsnapshot.recovery.inspect.usage.StorageUsage}.
 */
@NullMarked
package vaultsnapshot.recovery.inspect.usage;

import org.jspecify.annotations.NullMarked;
