package vaultsnapshot.backup;

import vaultsnapshot.archive.VerifiedSnapshot;
import vaultsnapshot.s3.BucketObject;

/** A verified snapshot that is stored in the bucket. */
record CommittedSnapshot(VerifiedSnapshot content, BucketObject stored) {}
