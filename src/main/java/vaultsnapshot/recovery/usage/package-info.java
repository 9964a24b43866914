/**
 * Counts what fills a snapshot. Start reading at {@link vaultsnapshot.recovery.usage.StorageUsage}.
 */
@NullMarked
package vaultsnapshot.recovery.usage;

import org.jspecify.annotations.NullMarked;
