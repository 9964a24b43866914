package vaultsnapshot.core.backup;

import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.s3.BucketObject;

/** A verified snapshot that is stored in the bucket. */
record CommittedSnapshot(VerifiedSnapshot verified, BucketObject bucketObject) {}
