/** The snapshots in the bucket with their receipts, and the tags that let old snapshots expire. */
@NullMarked
package vaultsnapshot.core.catalog;

import org.jspecify.annotations.NullMarked;
