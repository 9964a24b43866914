/**
 * Orders the snapshots that any tool stored in an S3 prefix or a directory, by the times in their
 * archives. It only reads. Start reading at {@code Timeline}.
 */
@NullMarked
package vaultsnapshot.recovery.history;

import org.jspecify.annotations.NullMarked;
