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
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.damage.DecryptionScan;
import vaultsnapshot.recovery.snapshot.edit.DroppedLeases;
import vaultsnapshot.recovery.snapshot.edit.RewrittenArchive;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/**
 * The records that can't be decrypted in the snapshot to restore (the source) and in the cluster
 * (the target). A scan that can't run stops the restore only if the user asked to drop leases.
 *
 * @param sourceScan the result of decrypting all of the snapshot's records, if that scan ran
 * @param scanFailure why a scan failed. {@code DecryptedSnapshots} says why unsealing failed
 */
public record DamagedRecordsInRestore(
    Optional<DecryptionScan> sourceScan,
    DamagedRecords targetDamage,
    DroppedLeases droppedLeases,
    Optional<String> scanFailure) {
  public static final String SKIP_LEASES_OPTION = "--skip-damaged-leases";

  public static DamagedRecordsInRestore find(DecryptedSnapshots decrypted, boolean dropsLeases)
      throws IOException, InterruptedException {
    BestEffortChecks sourceChecks = new BestEffortChecks();
    BestEffortChecks targetChecks = new BestEffortChecks();
    AtomicReference<Optional<DecryptionScan>> result = new AtomicReference<>(Optional.empty());
    List<DamagedRecord> targetRecords = new ArrayList<>();
    // Another thread scans the target while this one scans the source, and run() awaits both.
    ParallelCalls.run(calls -> {
      calls.add(() ->
          tryScan(decrypted.target(), targetChecks)
              .map(DecryptionScan::damagedRecords)
              .ifPresent(targetRecords::addAll));
      result.set(tryScan(decrypted.source(), sourceChecks));
    });

    Optional<DecryptionScan> sourceScan = Objects.requireNonNull(result.get());
    if (dropsLeases && sourceScan.isEmpty()) {
      throw new ExplainedException(
          "%s requires decrypting the snapshot, which failed. The cluster was not changed. %s"
              .formatted(
                  SKIP_LEASES_OPTION,
                  sourceChecks.firstSkipReason().or(decrypted::skipReason).orElse("")));
    }
    return new DamagedRecordsInRestore(
        sourceScan,
        new DamagedRecords(targetRecords, /* isInCluster= */ true),
        leasesAmong(dropsLeases ? sourceScan.orElseThrow().damagedRecords() : List.of()),
        sourceChecks.firstSkipReason().or(targetChecks::firstSkipReason));
  }

  private static Optional<DecryptionScan> tryScan(
      Optional<UnsealedSnapshot> snapshot, BestEffortChecks checks)
      throws IOException, InterruptedException {
    return snapshot.isEmpty()
        ? Optional.empty()
        : checks.runOrSkip(() -> DecryptionScan.of(snapshot.get()));
  }

  private static DroppedLeases leasesAmong(List<DamagedRecord> records) {
    return new DroppedLeases(records.stream().filter(DamagedRecord::isLease).toList());
  }

  public DamagedRecords sourceDamage() {
    List<DamagedRecord> records = sourceScan.map(DecryptionScan::damagedRecords).orElse(List.of());
    return new DamagedRecords(records, /* isInCluster= */ false);
  }

  /**
   * Returns views of both snapshots for planning. They hide the leases that the restore drops, and
   * the other damaged records that planning can do without.
   */
  public DecryptedSnapshots viewsForPlanning(DecryptedSnapshots decrypted) throws IOException {
    Optional<UnsealedSnapshot> source = viewOf(decrypted.source(), sourceDamage(), droppedLeases);
    // Also remove the target's damaged leases with their tokens. A rewritten snapshot keeps the
    // target's root tokens, and a root token without its lease would never expire.
    Optional<UnsealedSnapshot> target =
        viewOf(decrypted.target(), targetDamage, leasesAmong(targetDamage.records()));
    return new DecryptedSnapshots(
        source, target, decrypted.provenance(), decrypted.skipReason().or(() -> scanFailure));
  }

  private static Optional<UnsealedSnapshot> viewOf(
      Optional<UnsealedSnapshot> snapshot, DamagedRecords damage, DroppedLeases leases)
      throws IOException {
    return snapshot.isEmpty()
        ? Optional.empty()
        : Optional.of(damage.filteredView(leases.removeFrom(snapshot.get())));
  }

  /**
   * Takes the result of {@link #viewsForPlanning}, but the new archive has the other hidden records
   * again. Dropping those could grant access: a missing policy loses its denials, and a missing
   * entity lets a disabled user log in.
   */
  public SameSealPayload withoutDroppedLeases(SameSealPayload payload, DecryptedSnapshots views)
      throws IOException {
    if (droppedLeases.leases().isEmpty()) {
      return payload;
    }
    UnsealedSnapshot source = views.source().orElseThrow();
    // Removing leases means sealing new checksums, which would make a forged snapshot look
    // authentic. So refuse a snapshot that isn't verified.
    if (!source.isAuthentic()) {
      throw new ExplainedException(
          "The CLI won't remove leases from this snapshot, because it can't be checked for tampering. The cluster was not changed. Restore an older snapshot.");
    }
    RewrittenArchive archive = DroppedLeases.restorableArchiveOf(source);
    return new SameSealPayload(
        payload.incomingSnapshot(),
        archive::open,
        archive.sizeBytes(),
        payload.report(),
        payload.keepsRecoveryKeys());
  }

  /** Drops the failures of damaged policies, because the user accepted that damage in the plan. */
  public RestoreResult ignoringDamagedPolicies(RestoreResult result) {
    Set<String> paths =
        sourceDamage().records().stream().map(DamagedRecord::path).collect(Collectors.toSet());
    return new RestoreResult(
        result.isSealed(),
        result.nodesToRestart(),
        result.pauseState(),
        result.mountCheck(),
        result.policyCheck().withoutPolicies(paths));
  }

  /** Fails if the upload has a damaged record that can seal the cluster. Dropped leases can't. */
  public void requireNoUnsealRisk(Predicate<String> isUploaded) throws DamagedArchiveException {
    List<DamagedRecord> risky =
        sourceDamage().unsealRisks().stream()
            .filter(record -> isUploaded.test(record.storageKey()))
            .filter(record -> !record.isLease() || droppedLeases.leases().isEmpty())
            .toList();
    if (risky.isEmpty()) {
      return;
    }
    String alternative =
        risky.stream().allMatch(DamagedRecord::isLease)
            ? ", or add %s to restore this one without these leases".formatted(SKIP_LEASES_OPTION)
            : "";
    throw DamagedArchiveException.forDamagedRecords(
        "%s can't be decrypted, which could leave the cluster sealed, even after a restart:\n%s\nThe cluster was not changed. Restore an older snapshot%s (%s)."
            .formatted(
                Amounts.pluralize(risky.size(), "record"),
                DamagedRecord.formatList(risky),
                alternative,
                DamagedRecords.DOCS_PATH));
  }
}
