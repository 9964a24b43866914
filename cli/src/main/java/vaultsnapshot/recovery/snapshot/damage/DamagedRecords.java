package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.ArchiveCursor;
import vaultsnapshot.recovery.snapshot.FilteredArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/**
 * The damaged records of one snapshot.
 *
 * <p>Commands read a view without these records, so that one of them doesn't stop the rest. In that
 * view, a damaged item looks deleted, so code that compares items must also check {@link
 * DamagedItems}.
 *
 * @param isInCluster whether the snapshot is a fresh one of the running cluster
 */
public record DamagedRecords(List<DamagedRecord> records, boolean isInCluster) {
  public static final String DOCS_PATH = "docs/recover/damaged-records.md";

  private record View(FilteredArchive filteredArchive, DamagedRecords damage)
      implements SealedSnapshot.Archive {
    @Override
    public ArchiveCursor open() throws IOException {
      return filteredArchive.open();
    }

    @Override
    public SealedSnapshot.Archive original() {
      return filteredArchive.original();
    }
  }

  /** Scans a stored snapshot, which may have been opened with a newer snapshot's keyring. */
  public static DamagedRecords findInSnapshot(UnsealedSnapshot snapshot) throws IOException {
    // Report no damage if the keyring may lack some of the snapshot's encryption keys, because
    // intact records would then fail to decrypt too.
    List<DamagedRecord> records =
        snapshot.hasCompleteKeyring() ? DecryptionScan.findDamage(snapshot) : List.of();
    return new DamagedRecords(records, /* isInCluster= */ false);
  }

  /**
   * Saves time by skipping the records that are identical in {@code scanned}, if that is undamaged.
   * Pass a result of {@link #filteredView}: any other snapshot is taken to be undamaged.
   */
  public static DamagedRecords findInSnapshot(UnsealedSnapshot snapshot, UnsealedSnapshot scanned)
      throws IOException {
    return snapshot.hasCompleteKeyring() && isIntact(scanned)
        ? new DamagedRecords(DecryptionScan.findDamage(snapshot, scanned), /* isInCluster= */ false)
        : findInSnapshot(snapshot);
  }

  public static DamagedRecords findInCluster(UnsealedSnapshot freshSnapshot) throws IOException {
    return new DamagedRecords(DecryptionScan.findDamage(freshSnapshot), /* isInCluster= */ true);
  }

  /** Saves time by skipping the records that are identical in {@code scanned}, if undamaged. */
  public static DamagedRecords findInCluster(
      UnsealedSnapshot freshSnapshot, UnsealedSnapshot scanned) throws IOException {
    return isIntact(scanned)
        ? new DamagedRecords(
            DecryptionScan.findDamage(freshSnapshot, scanned), /* isInCluster= */ true)
        : findInCluster(freshSnapshot);
  }

  private static boolean isIntact(UnsealedSnapshot scanned) {
    // Without the newest encryption key, the check has decrypted nothing.
    return scanned.hasCompleteKeyring() && knownIn(scanned).isEmpty();
  }

  /**
   * Returns a view of the snapshot that hides the damaged records which commands can do without.
   * The view shares the snapshot's keyring, so closing either closes both.
   */
  public UnsealedSnapshot filteredView(UnsealedSnapshot snapshot) {
    if (isEmpty()) {
      return snapshot;
    }
    Set<String> keys =
        records.stream()
            .filter(record -> record.commandEffect() != DamagedRecord.CommandEffect.COMMAND_FAILS)
            .map(DamagedRecord::storageKey)
            .collect(Collectors.toSet());
    return snapshot.withArchive(
        new View(new FilteredArchive(snapshot.archive(), keys::contains), this));
  }

  /** Returns all damage of a result of {@link #filteredView}, and none for other snapshots. */
  public static DamagedRecords knownIn(UnsealedSnapshot snapshot) {
    return snapshot.archive() instanceof View view
        ? view.damage()
        : new DamagedRecords(List.of(), /* isInCluster= */ false);
  }

  /** Reverses {@link #filteredView}, and returns any other snapshot as it is. */
  public static UnsealedSnapshot unfilteredView(UnsealedSnapshot snapshot) {
    return snapshot.archive() instanceof View view
        ? snapshot.withArchive(view.filteredArchive().delegate())
        : snapshot;
  }

  public boolean isEmpty() {
    return records.isEmpty();
  }

  public List<DamagedRecord> unsealRisks() {
    return records.stream()
        .filter(record -> record.risk() != DamagedRecord.ServerRisk.ITEM_ONLY)
        .toList();
  }
}
