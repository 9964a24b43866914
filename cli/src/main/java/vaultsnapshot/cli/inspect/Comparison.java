package vaultsnapshot.cli.inspect;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.plan.FieldDiff;

/**
 * Two compared snapshots and their differences. A location is an S3 URI, a file path, or the
 * running cluster's address. In a history, the interval has the times that {@code list} shows. They
 * can differ from the times in {@code diff}, which come from the Vault server's clock.
 *
 * @param secretFields the changed fields of KV secrets, by path
 * @param gap the gap between the second snapshot and the later end time that the user asked for, if
 *     any. Changes in that gap aren't shown
 */
record Comparison(
    String fromLocation,
    String toLocation,
    Instant intervalStart,
    Instant intervalEnd,
    SnapshotDiff diff,
    Map<String, List<FieldDiff>> secretFields,
    Optional<SnapshotGap> gap) {
  Comparison withGap(Optional<SnapshotGap> newGap) {
    return new Comparison(
        fromLocation, toLocation, intervalStart, intervalEnd, diff, secretFields, newGap);
  }
}
