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
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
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

  private final SnapshotMounts older;
  private final MergeInputs inputs;
  private final SnapshotMounts fresh;
  private final UndoSelection selection;
  private final Instant incidentStart;
  private final Instant now;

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
      SnapshotMounts older,
      MergeInputs inputs,
      SnapshotMounts fresh,
      UndoSelection selection,
      MergeResult mainMerge)
      throws IOException {
    this.older = older;
    this.inputs = inputs;
    this.fresh = fresh;
    this.selection = selection;
    // Start one second early, because the snapshot's time is rounded to seconds.
    this.incidentStart = older.snapshot().takenAt().minusSeconds(1);
    this.now = fresh.snapshot().takenAt();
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
    for (NamespacedMount old : older.all()) {
      Optional<KvMount> kvMount =
          KvMount.of(old.tableEntry(), older.namespaceReaderOf(old)).filter(KvMount::isVersioned);
      Optional<NamespacedMount> currentMount = fresh.byUuid(old.uuid());
      if (kvMount.isEmpty() || currentMount.isEmpty()) {
        continue;
      }
      Optional<LimitChange> changed = findChangedEngineLimits(old, kvMount.get());
      Map<String, LimitChange> secretLimits =
          secretLimitsByEngine.getOrDefault(old.uuid(), Map.of());
      if (changed.isPresent() || !secretLimits.isEmpty()) {
        JsonObject currentSettings =
            new KvSecretReader(fresh.namespaceReaderOf(currentMount.get()))
                .engineSettings(currentMount.get().tableEntry());
        LimitChange engineLimits = changed.orElse(LimitChange.unchanged(currentSettings));
        found.add(scanMount(old, currentMount.get(), kvMount.get(), engineLimits, secretLimits));
      }
    }
    return MergeResult.join(found.stream());
  }

  /** Returns the per-secret limits that the undo reverts, by mount UUID and secret name. */
  private Map<String, Map<String, LimitChange>> findChangedSecretLimits() {
    Map<String, Map<String, LimitChange>> found = new HashMap<>();
    for (Map.Entry<String, SecretState> entry : inputs.before.secrets().entrySet()) {
      SecretState old = entry.getValue();
      FullPath path = older.byUuid(old.engineUuid()).orElseThrow().path().append(old.name());
      SecretState after = inputs.after.secrets().get(entry.getKey());
      if (after == null) {
        continue;
      }
      LimitChange limits = new LimitChange(old.settings(), after.settings());
      if (willBeReverted(limits, ItemRef.of(entry.getKey(), path))) {
        found.computeIfAbsent(old.engineUuid(), _ -> new HashMap<>()).put(old.name(), limits);
      }
    }
    return found;
  }

  private Optional<LimitChange> findChangedEngineLimits(NamespacedMount mount, KvMount kvMount) {
    if (inputs.after.activeMount(mount.uuid()).isEmpty()) {
      return Optional.empty();
    }
    String id = kvMount.rootStoragePrefix() + "config";
    return Optional.of(new LimitChange(settingsIn(inputs.before, id), settingsIn(inputs.after, id)))
        .filter(limits -> willBeReverted(limits, ItemRef.of(id, mount.path().append("config"))));
  }

  private static JsonObject settingsIn(ClusterState state, String id) {
    return Optional.ofNullable(state.customFormatItems().get(id))
        .map(ItemRecord::fields)
        .orElseGet(JsonObject::new);
  }

  private boolean willBeReverted(LimitChange limits, ItemRef item) {
    return limits.differ() && selection.selects(item) && !conflictingIds.contains(item.id());
  }

  /** Checks every secret in one engine. {@code secretLimits} has only changed limits, by name. */
  private MergeResult scanMount(
      NamespacedMount old,
      NamespacedMount currentMount,
      KvMount kvMount,
      LimitChange engine,
      Map<String, LimitChange> secretLimits)
      throws IOException {
    List<WantedWrite> cancellations = new ArrayList<>();
    Map<String, RemovedRange> removedRanges = new HashMap<>();
    UnsealedSnapshot snapshot = fresh.snapshot();
    snapshot.scan(
        List.of(kvMount.secretIndexPrefix()),
        (key, content) -> {
          KvMetadata metadata = KvMetadata.read(key, content.read());
          String name = metadata.name();
          ItemRef item = ItemRef.of(older.storagePrefixOf(old) + name, old.path().append(name));
          if (selection.isExcludedOrUnwritable(item)) {
            return;
          }
          LimitChange limitsOfSecret =
              secretLimits.getOrDefault(name, LimitChange.unchanged(metadata.settings()));
          Map<Long, Instant> deletions =
              findDeletionsToCancel(
                  item, metadata, limitsOfSecret, engineLimitsForExpiry(item, engine));
          if (!deletions.isEmpty()) {
            cancellations.add(new WantedWrite.CancelDeletions(item, currentMount, name, deletions));
          }
          findRemovedRange(item, metadata, limitsOfSecret, engine)
              .ifPresent(range -> removedRanges.put(key, range));
        });
    return new MergeResult(cancellations, reportVersionsInOlderSnapshot(removedRanges));
  }

  /**
   * An engine's {@code delete_version_after=-1s} also turns off its secrets' expiry. If a secret's
   * value is reverted, that old setting is ignored, only for compatibility: existing saved plans
   * ignore it, and would be outdated if the secret gained an undelete that they don't list.
   */
  private LimitChange engineLimitsForExpiry(ItemRef item, LimitChange engine) {
    if (KvVersionLimits.disablesExpiry(engine.before()) && hasValueToRevert(item)) {
      return new LimitChange(new JsonObject(), engine.after());
    }
    return engine;
  }

  /** Returns the deletion times that the incident's shorter lifetime has set, by version. */
  private Map<Long, Instant> findDeletionsToCancel(
      ItemRef item, KvMetadata metadata, LimitChange limitsOfSecret, LimitChange engine) {
    Optional<Duration> oldLifetime =
        KvVersionLimits.versionLifetime(limitsOfSecret.before(), engine.before());
    Optional<Duration> shorterLifetime =
        KvVersionLimits.versionLifetime(limitsOfSecret.after(), engine.after())
            .filter(lifetime -> oldLifetime.isEmpty() || lifetime.compareTo(oldLifetime.get()) < 0);
    if (shorterLifetime.isEmpty()) {
      return Map.of();
    }

    // Ignore versions that are so old that they would also have expired under the old lifetime.
    Instant writtenSince =
        oldLifetime.map(now::minus).filter(incidentStart::isBefore).orElse(incidentStart);
    return metadata.findScheduledDeletions(
        shorterLifetime.get(), notBeforeRevertedWrite(item, writtenSince));
  }

  /**
   * Returns the versions that a lowered {@code max_versions} has removed. For example, if the limit
   * went from 10 to 2, a secret at version 12 has lost the versions 3 to 10.
   */
  private static Optional<RemovedRange> findRemovedRange(
      ItemRef item, KvMetadata metadata, LimitChange limitsOfSecret, LimitChange engine) {
    long oldLimit = KvVersionLimits.maxVersions(limitsOfSecret.before(), engine.before());
    long newLimit = KvVersionLimits.maxVersions(limitsOfSecret.after(), engine.after());
    long oldestUnderOldLimit = Math.max(1, metadata.currentVersion() - oldLimit + 1);
    if (newLimit < oldLimit && oldestUnderOldLimit < metadata.oldestVersion()) {
      return Optional.of(new RemovedRange(item, oldestUnderOldLimit, metadata.oldestVersion()));
    }
    return Optional.empty();
  }

  private boolean hasValueToRevert(ItemRef item) {
    SecretState old = inputs.before.secrets().get(item.id());
    SecretState after = inputs.after.secrets().get(item.id());
    return selection.selects(item)
        && old != null
        && after != null
        && old.valueHash().isPresent()
        && !old.valueHash().equals(after.valueHash());
  }

  /**
   * Returns {@code time}. When undoing a {@code recover} or {@code undo}, it moves the time up to
   * that run's write of the secret, so that the version which is being reverted isn't undeleted.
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
  private List<UnrevertedChange> reportVersionsInOlderSnapshot(
      Map<String, RemovedRange> removedRanges) throws IOException {
    List<UnrevertedChange> reported = new ArrayList<>();
    UnsealedSnapshot snapshot = older.snapshot();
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
