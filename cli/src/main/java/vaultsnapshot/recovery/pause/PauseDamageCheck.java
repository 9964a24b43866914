package vaultsnapshot.recovery.pause;

import java.util.List;
import java.util.function.Predicate;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.restore.DamagedRecordsInRestore;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;

/**
 * Refuses a pause that would make the cluster load storage records that can't be decrypted. Some of
 * those can leave the cluster sealed.
 */
public final class PauseDamageCheck {
  private PauseDamageCheck() {}

  /** A pause restores the cluster's own data, so the active node would load any damage again. */
  static void requireClusterCanUnseal(ClusterWithSnapshot cluster) throws ExplainedException {
    List<DamagedRecord> dangerous = DamagedRecords.knownIn(cluster.snapshot()).unsealRisks();
    if (dangerous.isEmpty()) {
      return;
    }
    String repairAdvice =
        dangerous.stream().allMatch(DamagedRecord::isLease)
            ? "To remove these leases, stop your clients, take a new snapshot, and restore it with 'vault-snapshot restore %s'"
                .formatted(DamagedRecordsInRestore.SKIP_LEASES_OPTION)
            : "To repair the cluster, restore an older snapshot that passes 'vault-snapshot verify --decrypt'";
    throw new ExplainedException(
        "This plan needs a pause, which could leave the cluster sealed, because the running cluster has damaged records:\n%s\nA restart or a leader change is just as dangerous. %s (%s)."
            .formatted(
                DamagedRecord.formatList(dangerous), repairAdvice, DamagedRecords.DOCS_PATH));
  }

  /**
   * Fails if a mount that is recovered as a whole has damaged records in the snapshot.
   *
   * @param isRecovered tests whether the item at a path is recovered with its mount. Damage that
   *     affects only items which are left out is ignored
   */
  public static void requireIntactMounts(
      SnapshotMounts sourceMounts, PauseContent content, Predicate<String> isRecovered)
      throws DamagedArchiveException {
    List<String> prefixes = content.mounts().stream().map(sourceMounts::storagePrefixOf).toList();
    List<DamagedRecord> damaged =
        DamagedRecords.knownIn(sourceMounts.snapshot()).records().stream()
            .filter(record -> prefixes.stream().anyMatch(record.storageKey()::startsWith))
            .filter(record ->
                record.risk() != DamagedRecord.ServerRisk.ITEM_ONLY
                    || isRecovered.test(record.path()))
            .toList();
    if (damaged.isEmpty()) {
      return;
    }
    boolean affectsOnlyItems =
        damaged.stream().allMatch(record -> record.risk() == DamagedRecord.ServerRisk.ITEM_ONLY);
    throw DamagedArchiveException.forDamagedRecords(
        "the pause would write records that can't be decrypted:\n%s\nUse an older snapshot, or leave out %s with --exclude."
            .formatted(
                DamagedRecord.formatList(damaged),
                affectsOnlyItems ? "these items" : "their mounts"));
  }
}
