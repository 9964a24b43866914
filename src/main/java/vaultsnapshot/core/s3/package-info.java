/**
 * Uploads, reads and lists objects, and explains S3's errors. An upload becomes visible only when
 * it is committed with CompleteMultipartUpload, and no object is overwritten or deleted. Start
 * reading at {@code Bucket}, and then at {@code SnapshotUpload}.
 */
@NullMarked
package vaultsnapshot.core.s3;

import org.jspecify.annotations.NullMarked;
