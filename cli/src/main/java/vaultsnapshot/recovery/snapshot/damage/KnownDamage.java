package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.ArchiveContent;
import vaultsnapshot.recovery.snapshot.FilteredArchive;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/**
 * The damaged records of one snapshot.
 *
 * <p>Commands read a view without these records, so that one of them doesn't stop the rest. In that
 * view, a damaged item looks deleted, so code that compares items must also check {@link
 * UnreadableItems}.
 *
 * @param isInCluster whether the snapshot is a fresh one of the running cluster
 */
public record KnownDamage(List<DamagedRecord> records, boolean isInCluster) {
  public static final String MANUAL_PAGE = "docs/recover/damaged-records.md";

  private record View(FilteredArchive filteredArchive, KnownDamage damage)
      implements SealedSnapshot.Archive {
    @Override
    public ArchiveContent open() throws IOException {
      return filteredArchive.open();
    }

    @Override
    public SealedSnapshot.Archive original() {
      return filteredArchive.original();
    }
  }

  /** The snapshot may have been opened with a newer snapshot's keyring. */
  public static KnownDamage findInSnapshot(OpenSnapshot snapshot) throws IOException {
    // Report no damage if the keyring may lack some of the snapshot's encryption keys, because
    // intact records would then fail to decrypt too.
    List<DamagedRecord> records =
        snapshot.hasNewestEncryptionKey() ? RecordCheck.findDamage(snapshot) : List.of();
    return new KnownDamage(records, /* isInCluster= */ false);
  }

  /**
   * Saves time by skipping the records that are identical in {@code checkedSnapshot}, if that is
   * undamaged. Pass a result of {@link #viewWithoutDamage}: any other counts as undamaged.
   */
  public static KnownDamage findInSnapshot(OpenSnapshot snapshot, OpenSnapshot checkedSnapshot)
      throws IOException {
    return snapshot.hasNewestEncryptionKey() && isIntact(checkedSnapshot)
        ? new KnownDamage(
            RecordCheck.findDamage(snapshot, checkedSnapshot), /* isInCluster= */ false)
        : findInSnapshot(snapshot);
  }

  public static KnownDamage findInCluster(OpenSnapshot freshSnapshot) throws IOException {
    return new KnownDamage(RecordCheck.findDamage(freshSnapshot), /* isInCluster= */ true);
  }

  /** Takes the shortcut of {@link #findInSnapshot(OpenSnapshot, OpenSnapshot)}. */
  public static KnownDamage findInCluster(OpenSnapshot freshSnapshot, OpenSnapshot checkedSnapshot)
      throws IOException {
    return isIntact(checkedSnapshot)
        ? new KnownDamage(
            RecordCheck.findDamage(freshSnapshot, checkedSnapshot), /* isInCluster= */ true)
        : findInCluster(freshSnapshot);
  }

  private static boolean isIntact(OpenSnapshot checkedSnapshot) {
    // Without the newest encryption key, the check has decrypted nothing.
    return checkedSnapshot.hasNewestEncryptionKey() && hiddenIn(checkedSnapshot).isEmpty();
  }

  /**
   * Returns a view of the snapshot that hides the damaged records which commands can do without.
   * The view shares the snapshot's keyring, so closing either closes both.
   */
  public OpenSnapshot viewWithoutDamage(OpenSnapshot snapshot) {
    if (isEmpty()) {
      return snapshot;
    }
    Set<String> keys =
        records.stream()
            .filter(record -> record.readEffect() != DamagedRecord.ReadEffect.COMMAND_FAILS)
            .map(DamagedRecord::key)
            .collect(Collectors.toSet());
    return snapshot.withArchive(
        new View(new FilteredArchive(snapshot.archive(), keys::contains), this));
  }

  /** Returns all damage of a result of {@link #viewWithoutDamage}, and none for other snapshots. */
  public static KnownDamage hiddenIn(OpenSnapshot snapshot) {
    return snapshot.archive() instanceof View view
        ? view.damage()
        : new KnownDamage(List.of(), /* isInCluster= */ false);
  }

  /** Reverses {@link #viewWithoutDamage}, and returns any other snapshot as it is. */
  public static OpenSnapshot unfiltered(OpenSnapshot snapshot) {
    return snapshot.archive() instanceof View view
        ? snapshot.withArchive(view.filteredArchive().unfilteredArchive())
        : snapshot;
  }

  public boolean isEmpty() {
    return records.isEmpty();
  }

  public List<DamagedRecord> recordsThatMayBlockUnseal() {
    return records.stream()
        .filter(record -> record.risk() != DamagedRecord.Risk.ITEM_ONLY)
        .toList();
  }
}
