package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.KvEngineLimits;
import vaultsnapshot.recovery.write.api.KvVersionLimits;

/**
 * Finds the KV v2 secret versions that were scheduled for deletion or removed because the incident
 * lowered {@code delete_version_after} or {@code max_versions}. Vault applies both limits at each
 * write, so they also affect writes made after the incident.
 *
 * <p>Scheduled deletions are canceled. Versions that {@code max_versions} has removed can't be
 * written back, so they are only reported.
 */
final class KvVersionLossFinder {
  private final SnapshotMounts mountsBefore;
  private final MergeInputs inputs;
  private final SnapshotMounts mountsNow;
  private final UndoSelection selection;
  private final Instant incidentStart;
  private final Instant currentTime;
  private final ServerVersion server;

  /** The KV configurations and secrets whose limits were edited again after the incident. */
  private final Set<String> conflictingIds;

  /** The settings of a KV engine or secret, before and after the incident. */
  private record LimitChange(JsonObject before, JsonObject after) {
    static LimitChange unchanged(JsonObject settings) {
      return new LimitChange(settings, settings);
    }

    boolean differ() {
      return !SecretState.FIELD_RULES
          .differingFields(KvVersionLimits.FIELD_NAMES, before, after)
          .isEmpty();
    }

    /** Omits the settings, so that data from the cluster can't end up in logs or error messages. */
    @Override
    public String toString() {
      return "limits";
    }
  }

  /** Versions that only the incident's limit has removed. The range excludes {@code end}. */
  private record RemovedRange(ItemRef item, long start, long end) {}

  KvVersionLossFinder(
      SnapshotMounts mountsBefore,
      MergeInputs inputs,
      SnapshotMounts mountsNow,
      UndoSelection selection,
      MergeResult mainMerge)
      throws IOException {
    this.mountsBefore = mountsBefore;
    this.inputs = inputs;
    this.mountsNow = mountsNow;
    this.selection = selection;
    // Start one second early, because the snapshot's time is rounded to seconds.
    this.incidentStart = mountsBefore.snapshot().takenAt().minusSeconds(1);
    this.currentTime = mountsNow.snapshot().takenAt();
    this.server = ServerVersion.lastInstalled(mountsNow.snapshot());
    this.conflictingIds =
        mainMerge.unrevertedChanges().stream()
            .filter(change ->
                change.reason() == MergeSkipReason.EDITED_LATER
                    && change.details().stream().anyMatch(KvVersionLimits.FIELD_NAMES::contains))
            .map(change -> change.item().id())
            .collect(Collectors.toSet());
  }

  MergeResult find() throws IOException {
    Map<String, Map<String, LimitChange>> secretLimitsByEngine = findChangedSecretLimits();
    List<MergeResult> found = new ArrayList<>();
    for (NamespacedMount mountBefore : mountsBefore.all()) {
      Optional<KvMount> kvMount =
          KvMount.of(mountBefore.tableEntry(), mountsBefore.namespaceReaderOf(mountBefore))
              .filter(KvMount::isVersioned);
      Optional<NamespacedMount> mountNow = mountsNow.byUuid(mountBefore.uuid());
      if (kvMount.isEmpty() || mountNow.isEmpty()) {
        continue;
      }
      Optional<LimitChange> changed = findChangedEngineLimits(mountBefore, kvMount.get());
      Map<String, LimitChange> secretLimits =
          secretLimitsByEngine.getOrDefault(mountBefore.uuid(), Map.of());
      if (changed.isPresent() || !secretLimits.isEmpty()) {
        JsonObject settingsNow =
            new KvSecretReader(mountsNow.namespaceReaderOf(mountNow.get()))
                .engineSettings(mountNow.get().tableEntry());
        LimitChange engineLimits = changed.orElse(LimitChange.unchanged(settingsNow));
        found.add(
            scanMount(mountBefore, mountNow.get(), kvMount.get(), engineLimits, secretLimits));
      }
    }
    return MergeResult.join(found.stream());
  }

  /** Returns the per-secret limits that the undo reverts, by mount UUID and secret name. */
  private Map<String, Map<String, LimitChange>> findChangedSecretLimits() {
    Map<String, Map<String, LimitChange>> found = new HashMap<>();
    for (Map.Entry<String, SecretState> entry : inputs.before.secrets().entrySet()) {
      SecretState before = entry.getValue();
      FullPath path =
          mountsBefore.byUuid(before.engineUuid()).orElseThrow().path().append(before.name());
      SecretState after = inputs.after.secrets().get(entry.getKey());
      if (after == null) {
        continue;
      }
      LimitChange limits = new LimitChange(before.settings(), after.settings());
      if (willBeReverted(limits, ItemRef.of(entry.getKey(), path))) {
        found.computeIfAbsent(before.engineUuid(), _ -> new HashMap<>()).put(before.name(), limits);
      }
    }
    return found;
  }

  private Optional<LimitChange> findChangedEngineLimits(NamespacedMount mount, KvMount kvMount) {
    if (inputs.after.activeMount(mount.uuid()).isEmpty()) {
      return Optional.empty();
    }
    String id = kvMount.entriesPrefix() + "config";
    return Optional.of(new LimitChange(settingsIn(inputs.before, id), settingsIn(inputs.after, id)))
        .filter(limits -> willBeReverted(limits, ItemRef.of(id, mount.path().append("config"))));
  }

  private static JsonObject settingsIn(ClusterState state, String id) {
    return Optional.ofNullable(state.settingsAndSystemItems().get(id))
        .map(ItemRecord::fields)
        .orElseGet(JsonObject::new);
  }

  private boolean willBeReverted(LimitChange limits, ItemRef item) {
    return limits.differ() && selection.selects(item) && !conflictingIds.contains(item.id());
  }

  /** Checks every secret in one engine. {@code secretLimits} has only changed limits, by name. */
  private MergeResult scanMount(
      NamespacedMount mountBefore,
      NamespacedMount mountNow,
      KvMount kvMount,
      LimitChange engineLimits,
      Map<String, LimitChange> secretLimits)
      throws IOException {
    List<WantedWrite> cancellations = new ArrayList<>();
    Map<String, RemovedRange> removedRanges = new HashMap<>();
    UnsealedSnapshot snapshot = mountsNow.snapshot();
    snapshot.scan(
        List.of(kvMount.secretsPrefix()),
        (key, content) -> {
          KvMetadata metadata = KvMetadata.read(key, content.read());
          String name = metadata.name();
          ItemRef item =
              ItemRef.of(
                  mountsBefore.storagePrefixOf(mountBefore) + name,
                  mountBefore.path().append(name));
          if (selection.mustNotWriteOrAffect(item)) {
            return;
          }
          LimitChange limitsOfSecret =
              secretLimits.getOrDefault(name, LimitChange.unchanged(metadata.settings()));
          Map<Long, Instant> deletions =
              findDeletionsToCancel(item, metadata, limitsOfSecret, engineLimits);
          if (!deletions.isEmpty()) {
            cancellations.add(new WantedWrite.CancelDeletions(item, mountNow, name, deletions));
          }
          findRemovedRange(item, metadata, limitsOfSecret, engineLimits)
              .ifPresent(range -> removedRanges.put(key, range));
        });
    return new MergeResult(cancellations, reportVersionsInSnapshot(removedRanges));
  }

  /** Returns the deletion times that the incident's shorter lifetime has set, by version. */
  private Map<Long, Instant> findDeletionsToCancel(
      ItemRef item, KvMetadata metadata, LimitChange limitsOfSecret, LimitChange engineLimits) {
    Optional<Duration> oldLifetime =
        KvVersionLimits.versionLifetime(limitsOfSecret.before(), engineLimits.before());
    Optional<Duration> shorterLifetime =
        KvVersionLimits.versionLifetime(limitsOfSecret.after(), engineLimits.after())
            .filter(lifetime -> oldLifetime.isEmpty() || lifetime.compareTo(oldLifetime.get()) < 0);
    if (shorterLifetime.isEmpty()) {
      return Map.of();
    }

    // Ignore versions that are so old that they would also have expired under the old lifetime.
    Instant earliestWriteTime =
        oldLifetime.map(currentTime::minus).filter(incidentStart::isBefore).orElse(incidentStart);
    return metadata.findScheduledDeletions(
        shorterLifetime.get(), notBeforeRevertedWrite(item, earliestWriteTime));
  }

  /**
   * Returns the versions that a lowered {@code max_versions} has removed. For example, if the limit
   * went from 10 to 2, a secret at version 12 has lost the versions 3 to 10.
   */
  private Optional<RemovedRange> findRemovedRange(
      ItemRef item, KvMetadata metadata, LimitChange limitsOfSecret, LimitChange engineLimits) {
    long oldLimit =
        KvEngineLimits.of(engineLimits.before(), server).maxVersionsOf(limitsOfSecret.before());
    long newLimit =
        KvEngineLimits.of(engineLimits.after(), server).maxVersionsOf(limitsOfSecret.after());
    long oldestUnderOldLimit = Math.max(1, metadata.currentVersion() - oldLimit + 1);
    if (newLimit < oldLimit && oldestUnderOldLimit < metadata.oldestVersion()) {
      return Optional.of(new RemovedRange(item, oldestUnderOldLimit, metadata.oldestVersion()));
    }
    return Optional.empty();
  }

  /**
   * When undoing a {@code recover} or {@code undo}, returns the later of {@code time} and that
   * run's write of the secret, so that the reverted version isn't undeleted.
   */
  private Instant notBeforeRevertedWrite(ItemRef item, Instant time) {
    return Optional.ofNullable(inputs.after.secrets().get(item.id()))
        .filter(written ->
            inputs.mode.revertsEarlierRun()
                && selection.selects(item)
                && !written.writtenAt().isEmpty())
        .map(written -> Instant.parse(written.writtenAt()))
        .filter(time::isBefore)
        .orElse(time);
  }

  /** Reports the removed versions that the older snapshot has. Ranges are by KV metadata key. */
  private List<UnrevertedChange> reportVersionsInSnapshot(Map<String, RemovedRange> removedRanges)
      throws IOException {
    List<UnrevertedChange> reported = new ArrayList<>();
    UnsealedSnapshot snapshot = mountsBefore.snapshot();
    snapshot.scan(
        removedRanges.keySet(),
        (key, content) -> {
          RemovedRange range = removedRanges.get(key);
          if (range != null) {
            List<String> versions =
                KvMetadata.read(key, content.read()).undestroyedVersions().stream()
                    .filter(number -> number >= range.start() && number < range.end())
                    .map(String::valueOf)
                    .toList();
            if (!versions.isEmpty()) {
              reported.add(
                  new UnrevertedChange(range.item(), MergeSkipReason.REMOVED_VERSIONS, versions));
            }
          }
        });
    return reported;
  }
}
