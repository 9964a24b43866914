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
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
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
final class VersionLossFinder {

  private final SnapshotMounts older;
  private final ThreeStates states;
  private final SnapshotMounts fresh;
  private final UndoSelection selection;
  private final Instant incidentStart;
  private final Instant now;

  /**
   * The IDs of the KV configurations and secrets whose version limits aren't reverted, because
   * someone edited them again after the incident.
   */
  private final Set<String> conflicts;

  /** The settings of a KV engine or secret, before and after the incident. */
  private record Limits(JsonObject beforeIncident, JsonObject afterIncident) {
    static Limits unchanged(JsonObject settings) {
      return new Limits(settings, settings);
    }

    boolean differ() {
      return !SecretState.FIELDS
          .differingFields(KvVersionLimits.NAMES, beforeIncident, afterIncident)
          .isEmpty();
    }

    /** Omits the settings, so that data from the cluster can't end up in logs or error messages. */
    @Override
    public String toString() {
      return "limits";
    }
  }

  /**
   * A range of a secret's versions that the incident's {@code max_versions} has removed, and that
   * the old value would have kept. It includes {@code start} and excludes {@code end}.
   */
  private record Gap(ItemRef item, long start, long end) {}

  /**
   * Creates a search for the affected versions.
   *
   * @param mainMerge the result of the main merge, which shows the version limits that can't be
   *     reverted because of a conflict
   */
  VersionLossFinder(
      SnapshotMounts older,
      ThreeStates states,
      SnapshotMounts fresh,
      UndoSelection selection,
      MergeResult mainMerge)
      throws IOException {
    this.older = older;
    this.states = states;
    this.fresh = fresh;
    this.selection = selection;
    // Start one second early, because the snapshot's time is rounded to seconds.
    this.incidentStart = older.snapshot().takenAt().minusSeconds(1);
    this.now = fresh.snapshot().takenAt();
    this.conflicts =
        mainMerge.unreverted().stream()
            .filter(unrevertedChange ->
                unrevertedChange.reason() == MergeSkipReason.EDITED_LATER
                    && unrevertedChange.details().stream()
                        .anyMatch(KvVersionLimits.NAMES::contains))
            .map(unrevertedChange -> unrevertedChange.item().id())
            .collect(Collectors.toSet());
  }

  MergeResult find() throws IOException {
    Map<String, Map<String, Limits>> secretLimitsByEngine = findChangedSecrets();
    List<MergeResult> found = new ArrayList<>();
    for (NamespacedMount old : older.all()) {
      Optional<KvMount> storage =
          KvMount.of(old.entry(), older.namespaceContaining(old)).filter(KvMount::isVersioned);
      Optional<NamespacedMount> current = fresh.byUuid(old.uuid());
      if (storage.isEmpty() || current.isEmpty()) {
        continue;
      }
      Optional<Limits> changedEngineLimits = findChangeOf(old, storage.get());
      Map<String, Limits> secretLimits = secretLimitsByEngine.getOrDefault(old.uuid(), Map.of());
      if (changedEngineLimits.isPresent() || !secretLimits.isEmpty()) {
        JsonObject currentSettings =
            new KvSecrets(fresh.namespaceContaining(current.get()))
                .engineSettings(current.get().entry());
        Limits engineLimits = changedEngineLimits.orElse(Limits.unchanged(currentSettings));
        found.add(searchEngine(old, current.get(), storage.get(), engineLimits, secretLimits));
      }
    }
    return MergeResult.join(found.stream());
  }

  /**
   * Returns the per-secret version limits that the incident changed and the undo reverts, by mount
   * UUID and then by secret name.
   */
  private Map<String, Map<String, Limits>> findChangedSecrets() {
    Map<String, Map<String, Limits>> found = new HashMap<>();
    states
        .before
        .secrets()
        .forEach((id, old) -> {
          FullPath path = older.byUuid(old.engineUuid()).orElseThrow().path().resolve(old.name());
          Optional.ofNullable(states.after.secrets().get(id))
              .map(after -> new Limits(old.settings(), after.settings()))
              .filter(limits -> willBeReverted(limits, ItemRef.of(id, path)))
              .ifPresent(limits ->
                  found
                      .computeIfAbsent(old.engineUuid(), _ -> new HashMap<>())
                      .put(old.name(), limits));
        });
    return found;
  }

  private Optional<Limits> findChangeOf(NamespacedMount engine, KvMount mount) {
    if (states.after.mount(engine.uuid()).isEmpty()) {
      return Optional.empty();
    }
    String id = mount.dataStoragePrefix() + "config";
    return Optional.of(new Limits(settingsIn(states.before, id), settingsIn(states.after, id)))
        .filter(limits -> willBeReverted(limits, ItemRef.of(id, engine.path().resolve("config"))));
  }

  private static JsonObject settingsIn(ClusterState state, String id) {
    return Optional.ofNullable(state.specialItems().get(id))
        .map(ItemPart::fields)
        .orElseGet(JsonObject::new);
  }

  private boolean willBeReverted(Limits limits, ItemRef item) {
    return limits.differ() && selection.wants(item) && !conflicts.contains(item.id());
  }

  /**
   * Checks the current metadata of every secret in one engine.
   *
   * @param secretLimits the changed limits of single secrets, by name
   */
  private MergeResult searchEngine(
      NamespacedMount old,
      NamespacedMount current,
      KvMount storage,
      Limits engine,
      Map<String, Limits> secretLimits)
      throws IOException {
    List<WantedWrite> cancellations = new ArrayList<>();
    Map<String, Gap> gaps = new HashMap<>();
    fresh
        .snapshot()
        .scan(
            List.of(storage.listingStoragePrefix()),
            (key, content) -> {
              KvMetadata secret = KvMetadata.read(key, content.read());
              String name = secret.name();
              ItemRef item =
                  ItemRef.of(older.storagePrefixOf(old) + name, old.path().resolve(name));
              if (selection.isExcludedOrUnwritable(item)) {
                return;
              }
              Limits ofSecret =
                  secretLimits.getOrDefault(name, Limits.unchanged(secret.settings()));
              Map<Long, Instant> deletions =
                  findDeletionsToCancel(
                      item, secret, ofSecret, engineLimitsForExpiry(item, engine));
              if (!deletions.isEmpty()) {
                cancellations.add(new WantedWrite.CancelDeletions(item, current, name, deletions));
              }
              findGap(item, secret, ofSecret, engine).ifPresent(gap -> gaps.put(key, gap));
            });
    return new MergeResult(cancellations, reportVersionsInOlderSnapshot(gaps));
  }

  /**
   * Returns the engine's limits by which a secret's expiry is judged. An engine's {@code
   * delete_version_after=-1s} turns off its secrets' own expiry too. For a secret whose value is
   * reverted, that old setting is ignored: saved plans ignore it too, and would count as outdated
   * if the secret gained another write.
   */
  private Limits engineLimitsForExpiry(ItemRef item, Limits engine) {
    if (KvVersionLimits.disablesExpiry(engine.beforeIncident()) && hasValueToRevert(item)) {
      return new Limits(new JsonObject(), engine.afterIncident());
    }
    return engine;
  }

  /** Returns the deletion times that the incident's shorter lifetime has set, by version. */
  private Map<Long, Instant> findDeletionsToCancel(
      ItemRef item, KvMetadata secret, Limits ofSecret, Limits engine) {
    Optional<Duration> oldLifetime =
        KvVersionLimits.lifetime(ofSecret.beforeIncident(), engine.beforeIncident());
    Optional<Duration> shorterLifetime =
        KvVersionLimits.lifetime(ofSecret.afterIncident(), engine.afterIncident())
            .filter(lifetime -> oldLifetime.isEmpty() || lifetime.compareTo(oldLifetime.get()) < 0);
    if (shorterLifetime.isEmpty()) {
      return Map.of();
    }

    // Ignore versions that are so old that they would also have expired under the old lifetime.
    Instant writtenSince =
        oldLifetime.map(now::minus).filter(incidentStart::isBefore).orElse(incidentStart);
    return secret.findScheduledDeletions(
        shorterLifetime.get(), notBeforeRunsWrite(item, writtenSince));
  }

  /**
   * Returns the versions that a lowered {@code max_versions} has removed. For example, if the limit
   * went from 10 to 2, a secret at version 12 has lost the versions 3 to 10.
   */
  private static Optional<Gap> findGap(
      ItemRef item, KvMetadata secret, Limits ofSecret, Limits engine) {
    long oldLimit = KvVersionLimits.maxVersions(ofSecret.beforeIncident(), engine.beforeIncident());
    long newLimit = KvVersionLimits.maxVersions(ofSecret.afterIncident(), engine.afterIncident());
    long oldestUnderOldLimit = Math.max(1, secret.currentVersion() - oldLimit + 1);
    if (newLimit < oldLimit && oldestUnderOldLimit < secret.oldestVersion()) {
      return Optional.of(new Gap(item, oldestUnderOldLimit, secret.oldestVersion()));
    }
    return Optional.empty();
  }

  private boolean hasValueToRevert(ItemRef item) {
    SecretState old = states.before.secrets().get(item.id());
    SecretState after = states.after.secrets().get(item.id());
    return selection.wants(item)
        && old != null
        && after != null
        && old.hash().isPresent()
        && !old.hash().equals(after.hash());
  }

  /**
   * Returns {@code time}, unless the incident is an earlier {@code recover} or {@code undo} that
   * wrote this secret later. Then it returns the time of that write, so that the version which is
   * being reverted isn't undeleted.
   */
  private Instant notBeforeRunsWrite(ItemRef item, Instant time) {
    return Optional.ofNullable(states.after.secrets().get(item.id()))
        .filter(written ->
            states.mode.revertsEarlierRun()
                && selection.wants(item)
                && !written.writtenAt().isEmpty())
        .map(written -> Instant.parse(written.writtenAt()))
        .filter(time::isBefore)
        .orElse(time);
  }

  /**
   * Reports the removed versions that are still readable in the snapshot from before the incident.
   *
   * @param gaps the ranges of removed versions, by the storage key of each secret's metadata
   */
  private List<UnrevertedChange> reportVersionsInOlderSnapshot(Map<String, Gap> gaps)
      throws IOException {
    List<UnrevertedChange> removed = new ArrayList<>();
    older
        .snapshot()
        .scan(
            gaps.keySet(),
            (key, content) -> {
              Gap gap = gaps.get(key);
              if (gap != null) {
                List<String> versions =
                    KvMetadata.read(key, content.read()).undestroyedVersions().stream()
                        .filter(number -> number >= gap.start() && number < gap.end())
                        .map(String::valueOf)
                        .toList();
                if (!versions.isEmpty()) {
                  removed.add(
                      new UnrevertedChange(gap.item(), MergeSkipReason.REMOVED_VERSIONS, versions));
                }
              }
            });
    return removed;
  }
}
