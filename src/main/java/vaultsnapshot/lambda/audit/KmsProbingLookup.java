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
 * A lookup for {@link SharedPrefixCheck} that also tests each snapshot's KMS key, which S3 needs to
 * return a checksum. KMS can delete a retired key long before the audit next reads the snapshot.
 */
final class KmsProbingLookup implements SharedPrefixCheck.Lookup {
  private final SnapshotCatalog catalog;
  private final List<TrackedSnapshot> snapshots; // Newest first.
  private final ProblemList problems;
  private boolean hasReported;

  KmsProbingLookup(SnapshotCatalog catalog, List<TrackedSnapshot> snapshots, ProblemList problems) {
    this.catalog = catalog;
    this.snapshots = snapshots;
    this.problems = problems;
  }

  @Override
  public Optional<BucketObject> find(SnapshotName name)
      throws BucketException, InterruptedException {
    if (hasReported || needsNoProbe(name)) {
      return catalog.head(name);
    }
    try {
      return catalog.headWithChecksum(name);
    } catch (BucketException failure) {
      if (!failure.isPermanentDenial()) {
        throw failure;
      }
      // A lookup without the checksum needs no KMS key. If it throws too, the key isn't the cause.
      Optional<BucketObject> storedObject = catalog.head(name);
      // Report the prefix, because each new snapshot's key would count as a new problem, and alert.
      problems.addFailure(
          ProblemCode.SNAPSHOT_UNREADABLE,
          catalog.keyPrefix(),
          "At least one recent snapshot can't be read: ",
          failure);
      hasReported = true;
      return storedObject;
    }
  }

  /** {@link ReadBackCheck} tests the newest and the oldest. A known defect is reported anyway. */
  private boolean needsNoProbe(SnapshotName name) {
    return name.equals(snapshots.getFirst().listed().name())
        || name.equals(snapshots.getLast().listed().name())
        || snapshots.stream()
            .anyMatch(snapshot ->
                snapshot.entry().defect().isPresent() && snapshot.listed().name().equals(name));
  }
}
