package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.damage.RecordCheck;
import vaultsnapshot.recovery.snapshot.edit.DroppedLeases;
import vaultsnapshot.recovery.snapshot.edit.RewrittenArchive;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/**
 * The records that can't be decrypted in the snapshot to restore and in the target cluster. A check
 * that can't run stops the restore only if the user asked to drop damaged leases.
 *
 * @param snapshotRecordCheck the result of decrypting all of the snapshot's records; empty if that
 *     check didn't run
 * @param skipReason the reason why a check failed although its snapshot was unsealed
 */
public record DamagedRecordsInRestore(
    Optional<RecordCheck> snapshotRecordCheck,
    KnownDamage clusterDamage,
    DroppedLeases droppedLeases,
    Optional<String> skipReason) {
  public static final String SKIP_LEASES_OPTION = "--skip-damaged-leases";

  public static DamagedRecordsInRestore find(DecryptedSnapshots decrypted, boolean skipsLeases)
      throws IOException, InterruptedException {
    BestEffortChecks snapshotChecks = new BestEffortChecks();
    BestEffortChecks clusterChecks = new BestEffortChecks();
    AtomicReference<Optional<RecordCheck>> result = new AtomicReference<>(Optional.empty());
    List<DamagedRecord> damagedClusterRecords = new ArrayList<>();
    ParallelCalls.run(calls -> {
      calls.add(() ->
          check(decrypted.currentOfTarget(), clusterChecks)
              .map(RecordCheck::damagedRecords)
              .ifPresent(damagedClusterRecords::addAll));
      result.set(check(decrypted.toRestore(), snapshotChecks));
    });

    Optional<RecordCheck> snapshotCheck = Objects.requireNonNull(result.get());
    if (skipsLeases && snapshotCheck.isEmpty()) {
      throw new ExplainedException(
          "%s requires decrypting the snapshot, which failed. The cluster was not changed. %s"
              .formatted(
                  SKIP_LEASES_OPTION,
                  snapshotChecks.firstSkipReason().or(decrypted::skipReason).orElse("")));
    }
    return new DamagedRecordsInRestore(
        snapshotCheck,
        new KnownDamage(damagedClusterRecords, /* isInCluster= */ true),
        leasesAmong(skipsLeases ? snapshotCheck.orElseThrow().damagedRecords() : List.of()),
        snapshotChecks.firstSkipReason().or(clusterChecks::firstSkipReason));
  }

  private static Optional<RecordCheck> check(
      Optional<OpenSnapshot> snapshot, BestEffortChecks checks)
      throws IOException, InterruptedException {
    return snapshot.isEmpty()
        ? Optional.empty()
        : checks.runOrSkip(() -> RecordCheck.of(snapshot.get()));
  }

  private static DroppedLeases leasesAmong(List<DamagedRecord> records) {
    return new DroppedLeases(records.stream().filter(DamagedRecord::isLease).toList());
  }

  public KnownDamage snapshotDamage() {
    List<DamagedRecord> records =
        snapshotRecordCheck.map(RecordCheck::damagedRecords).orElse(List.of());
    return new KnownDamage(records, /* isInCluster= */ false);
  }

  /**
   * Returns views of both snapshots for planning. They hide the leases that the restore drops, and
   * the other damaged records that planning can do without.
   */
  public DecryptedSnapshots withoutDamagedRecords(DecryptedSnapshots decrypted) throws IOException {
    Optional<OpenSnapshot> source = viewOf(decrypted.toRestore(), snapshotDamage(), droppedLeases);
    // Also remove the target's damaged leases with their tokens. A rewritten snapshot keeps the
    // target's root tokens, and a root token without its lease would never expire.
    Optional<OpenSnapshot> target =
        viewOf(decrypted.currentOfTarget(), clusterDamage, leasesAmong(clusterDamage.records()));
    return new DecryptedSnapshots(
        source, target, decrypted.provenance(), decrypted.skipReason().or(() -> skipReason));
  }

  private static Optional<OpenSnapshot> viewOf(
      Optional<OpenSnapshot> snapshot, KnownDamage damage, DroppedLeases leases)
      throws IOException {
    return snapshot.isEmpty()
        ? Optional.empty()
        : Optional.of(damage.viewWithoutDamage(leases.removeFrom(snapshot.get())));
  }

  /**
   * Returns a payload built from the result of {@link #withoutDamagedRecords}, if that lacks any
   * leases. Dropping any other record could grant access: a missing policy loses its denials, and a
   * missing entity lets a disabled user log in.
   */
  public PlainPayload dropDamagedLeasesFrom(
      PlainPayload plainRestore, DecryptedSnapshots readableSnapshots) throws IOException {
    if (droppedLeases.leases().isEmpty()) {
      return plainRestore;
    }
    OpenSnapshot source = readableSnapshots.toRestore().orElseThrow();
    // Removing leases means sealing new checksums, which would make a forged snapshot look
    // authentic. So refuse a snapshot that isn't verified.
    if (!source.isAuthentic()) {
      throw new ExplainedException(
          "The CLI won't remove leases from this snapshot, because it can't be checked for tampering. The cluster was not changed. Restore an older snapshot.");
    }
    RewrittenArchive archive = DroppedLeases.restorableArchiveOf(source);
    return new PlainPayload(
        plainRestore.incomingSnapshot(),
        archive::open,
        archive.sizeBytes(),
        plainRestore.report(),
        plainRestore.keepsRecoveryKeys());
  }

  /** Drops the failures of damaged policies, because the user accepted that damage in the plan. */
  public RestoreResult withoutAcceptedFailures(RestoreResult result) {
    Set<String> paths =
        snapshotDamage().records().stream().map(DamagedRecord::path).collect(Collectors.toSet());
    return new RestoreResult(
        result.isSealed(),
        result.nodesToRestart(),
        result.pauseState(),
        result.mountCheck(),
        result.policyCheck().withoutPolicies(paths));
  }

  /** Fails if a damaged record can seal the cluster, and the predicate accepts its storage key. */
  public void requireSafe(Predicate<String> isRecordUploaded) throws DamagedArchiveException {
    List<DamagedRecord> riskyRecords =
        snapshotDamage().recordsThatMayBlockUnseal().stream()
            .filter(record -> isRecordUploaded.test(record.key()))
            .filter(record -> !record.isLease() || droppedLeases.leases().isEmpty())
            .toList();
    if (riskyRecords.isEmpty()) {
      return;
    }
    String alternative =
        riskyRecords.stream().allMatch(DamagedRecord::isLease)
            ? ", or add %s to restore this one without these leases".formatted(SKIP_LEASES_OPTION)
            : "";
    throw DamagedArchiveException.forDamagedRecords(
        "%s can't be decrypted, which could leave the cluster sealed, even after a restart:\n%s\nThe cluster was not changed. Restore an older snapshot%s (%s)."
            .formatted(
                Amounts.count(riskyRecords.size(), "record"),
                DamagedRecord.formatList(riskyRecords),
                alternative,
                KnownDamage.MANUAL_PAGE));
  }
}
