package vaultsnapshot.core.catalog;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.DeletedObject;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Finds snapshots that were deleted or overwritten before their retention period expired, and can
 * still be undeleted.
 *
 * <p>Tags are ignored, because an attacker can set them.
 */
public record DeletionFinder(SnapshotCatalog catalog) {
  /** Returns S3 keys, oldest first, of snapshots stored after {@code time}. Reads no object. */
  public List<String> findEarlyDeletionsStoredAfter(
      Instant time, SnapshotListing listing, RetentionDays retention)
      throws IOException, InterruptedException {
    return findEarlyDeletions(object -> object.storedAt().isAfter(time), listing, () -> retention);
  }

  /** Returns S3 keys, oldest first. Reads {@code retention} only if any deletion is that new. */
  public List<String> findEarlyDeletionsMadeAfter(
      Instant time, SnapshotListing listing, IoSupplier<RetentionDays> retention)
      throws IOException, InterruptedException {
    return findEarlyDeletions(object -> object.deletedAt().isAfter(time), listing, retention);
  }

  private List<String> findEarlyDeletions(
      Predicate<DeletedObject> isCandidate,
      SnapshotListing listing,
      IoSupplier<RetentionDays> retention)
      throws IOException, InterruptedException {
    Map<SnapshotName, DeletedObject> deleted = listDeletedExceptMisdated();
    if (deleted.values().stream().noneMatch(isCandidate)) {
      return List.of();
    }
    RetentionDays commonRetention = retention.get();
    Map<SnapshotName, RetentionDays> candidates =
        deleted.entrySet().stream()
            .filter(each -> isCandidate.test(each.getValue()))
            .collect(Collectors.toMap(Map.Entry::getKey, _ -> commonRetention));
    return selectDeletedEarly(deleted, listing, candidates);
  }

  /** Omits snapshots with a future time in their name, which the audit tells users to delete. */
  public Map<SnapshotName, DeletedObject> listDeletedExceptMisdated()
      throws IOException, InterruptedException {
    Map<SnapshotName, DeletedObject> deleted = listDeleted();
    deleted
        .entrySet()
        .removeIf(each -> asListedSnapshot(each.getKey(), each.getValue()).isMisdated());
    return deleted;
  }

  /** Returns the snapshots that were deleted or overwritten, early or not, oldest first. */
  public Map<SnapshotName, DeletedObject> listDeleted() throws IOException, InterruptedException {
    Map<SnapshotName, DeletedObject> deleted = new TreeMap<>(SnapshotName.OLDEST_FIRST);
    for (DeletedObject object : catalog.bucket().deletedVersions().list()) {
      SnapshotName.parse(catalog.bucket().settings().cluster(), object.key())
          .ifPresent(name -> deleted.put(name, object));
    }
    return deleted;
  }

  private static ListedSnapshot asListedSnapshot(SnapshotName name, DeletedObject object) {
    // Retention depends only on the name and the time, so the other values are placeholders.
    return new ListedSnapshot(name, object.storedAt(), 0, "", /* hasReceipt= */ true);
  }

  /** Returns sorted S3 keys. {@code candidates} has the setting that applies to each one. */
  public static List<String> selectDeletedEarly(
      Map<SnapshotName, DeletedObject> deleted,
      SnapshotListing listing,
      Map<SnapshotName, RetentionDays> candidates) {
    return periodsOf(deleted, listing, candidates).stream()
        .filter(period -> wasDeletedDuring(period, deleted))
        .map(period -> period.snapshotName().key())
        .sorted()
        .toList();
  }

  private static boolean wasDeletedDuring(
      RetentionPeriod period, Map<SnapshotName, DeletedObject> deleted) {
    DeletedObject object = deleted.get(period.snapshotName());
    return object != null && object.deletedAt().isBefore(period.end());
  }

  /** Returns the retention period of each candidate, under the setting that applies to it. */
  public static List<RetentionPeriod> periodsOf(
      Map<SnapshotName, DeletedObject> deleted,
      SnapshotListing listing,
      Map<SnapshotName, RetentionDays> candidates) {
    // A snapshot's retention depends on its neighbors, so put the deleted ones back in the listing.
    List<ListedSnapshot> original = new ArrayList<>(listing.snapshots());
    original.removeIf(listed -> deleted.containsKey(listed.name()));
    deleted.forEach((name, object) -> original.add(asListedSnapshot(name, object)));

    // Calculate the whole listing once for each distinct setting, and use it for its candidates.
    List<RetentionPeriod> periods = new ArrayList<>();
    for (RetentionDays days : Set.copyOf(candidates.values())) {
      Retention.periodsOf(original, days).stream()
          .filter(period -> days.equals(candidates.get(period.snapshotName())))
          .forEach(periods::add);
    }
    return periods;
  }
}
