package vaultsnapshot.lambda.audit;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.SharedPrefixCheck;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.lambda.audit.ReadBackCheck.TrackedSnapshot;

/**
 * Tests the KMS keys of the recent snapshots, by asking for their checksums in {@link
 * SharedPrefixCheck}'s lookups. KMS can delete a retired key long before a snapshot's routine read.
 */
final class RecentKmsKeyCheck implements SharedPrefixCheck.Lookup {
  private final SnapshotCatalog catalog;
  private final List<TrackedSnapshot> snapshots;
  private final ProblemList problems;
  private boolean hasReported;

  RecentKmsKeyCheck(
      SnapshotCatalog catalog, List<TrackedSnapshot> snapshots, ProblemList problems) {
    this.catalog = catalog;
    this.snapshots = snapshots;
    this.problems = problems;
  }

  @Override
  public Optional<BucketObject> find(SnapshotName name)
      throws BucketException, InterruptedException {
    if (hasReported || isTestedByReadBack(name)) {
      return catalog.find(name);
    }
    try {
      return catalog.findWithChecksum(name);
    } catch (BucketException failure) {
      if (!failure.isPermanentDenial()) {
        throw failure;
      }
      // The metadata doesn't need the key, so a refusal of this request has another cause.
      Optional<BucketObject> storedObject = catalog.find(name);
      // With a snapshot as its subject, the problem would be new whenever that snapshot changes.
      problems.addFailure(
          ProblemCode.SNAPSHOT_UNREADABLE,
          catalog.keyPrefix(),
          "At least one recent snapshot can't be read: ",
          failure);
      hasReported = true;
      return storedObject;
    }
  }

  /** A snapshot with a known defect already has a problem of its own. */
  private boolean isTestedByReadBack(SnapshotName name) {
    return name.equals(snapshots.getFirst().listed().name())
        || name.equals(snapshots.getLast().listed().name())
        || snapshots.stream()
            .anyMatch(snapshot ->
                snapshot.audited().defect().isPresent() && snapshot.listed().name().equals(name));
  }
}
