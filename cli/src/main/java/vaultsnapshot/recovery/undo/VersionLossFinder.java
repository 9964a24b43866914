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
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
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
final class VersionLossFinder {

  private final SnapshotMounts older;
  private final ThreeStates states;
  private final SnapshotMounts fresh;
  private final UndoSelection selection;
  private final Instant incidentStart;
  private final Instant now;

  /** The KV configurations and secrets whose limits were edited again after the incident. */
  private final Set<String> conflictingIds;

  /** The settings of a KV engine or secret, before and after the incident. */
  private record Limits(JsonObject beforeIncident, JsonObject afterIncident) {
    static Limits unchanged(JsonObject settings) {
      return new Limits(settings, settings);
    }

    boolean differ() {
      return !SecretState.FIELD_RULES
          .differingFields(KvVersionLimits.FIELD_NAMES, beforeIncident, afterIncident)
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
    this.conflictingIds =
        mainMerge.unrevertedChanges().stream()
            .filter(unrevertedChange ->
                unrevertedChange.reason() == MergeSkipReason.EDITED_LATER
                    && unrevertedChange.details().stream()
                        .anyMatch(KvVersionLimits.FIELD_NAMES::contains))
            .map(unrevertedChange -> unrevertedChange.item().id())
            .collect(Collectors.toSet());
  }

  MergeResult find() throws IOException {
    Map<String, Map<String, Limits>> secretLimitsByEngine = findChangedSecretLimits();
    List<MergeResult> found = new ArrayList<>();
    for (NamespacedMount old : older.all()) {
      Optional<KvMount> kvMount =
          KvMount.of(old.entry(), older.namespaceContaining(old)).filter(KvMount::isVersioned);
      Optional<NamespacedMount> currentMount = fresh.byUuid(old.uuid());
      if (kvMount.isEmpty() || currentMount.isEmpty()) {
        continue;
      }
      Optional<Limits> changedEngineLimits = findChangedEngineLimits(old, kvMount.get());
      Map<String, Limits> secretLimits = secretLimitsByEngine.getOrDefault(old.uuid(), Map.of());
      if (changedEngineLimits.isPresent() || !secretLimits.isEmpty()) {
        JsonObject currentSettings =
            new KvSecretReader(fresh.namespaceContaining(currentMount.get()))
                .engineSettings(currentMount.get().entry());
        Limits engineLimits = changedEngineLimits.orElse(Limits.unchanged(currentSettings));
        found.add(searchEngine(old, currentMount.get(), kvMount.get(), engineLimits, secretLimits));
      }
    }
    return MergeResult.join(found.stream());
  }

  /** Returns the secrets' own limits that the undo reverts, by mount UUID and secret name. */
  private Map<String, Map<String, Limits>> findChangedSecretLimits() {
    Map<String, Map<String, Limits>> found = new HashMap<>();
    for (Map.Entry<String, SecretState> entry : states.before.secrets().entrySet()) {
      SecretState old = entry.getValue();
      FullPath path = older.byUuid(old.engineUuid()).orElseThrow().path().resolve(old.name());
      SecretState after = states.after.secrets().get(entry.getKey());
      if (after == null) {
        continue;
      }
      Limits limits = new Limits(old.settings(), after.settings());
      if (willBeReverted(limits, ItemRef.of(entry.getKey(), path))) {
        found.computeIfAbsent(old.engineUuid(), _ -> new HashMap<>()).put(old.name(), limits);
      }
    }
    return found;
  }

  private Optional<Limits> findChangedEngineLimits(NamespacedMount engine, KvMount mount) {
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
    return limits.differ() && selection.selects(item) && !conflictingIds.contains(item.id());
  }

  /** Checks every secret in one engine. {@code secretLimits} has only changed limits, by name. */
  private MergeResult searchEngine(
      NamespacedMount old,
      NamespacedMount currentMount,
      KvMount kvMount,
      Limits engine,
      Map<String, Limits> secretLimits)
      throws IOException {
    List<WantedWrite> cancellations = new ArrayList<>();
    Map<String, RemovedRange> removedRanges = new HashMap<>();
    OpenSnapshot snapshot = fresh.snapshot();
    snapshot.scan(
        List.of(kvMount.listingStoragePrefix()),
        (key, content) -> {
          KvMetadata secret = KvMetadata.read(key, content.read());
          String name = secret.name();
          ItemRef item = ItemRef.of(older.storagePrefixOf(old) + name, old.path().resolve(name));
          if (selection.isExcludedOrUnwritable(item)) {
            return;
          }
          Limits limitsOfSecret =
              secretLimits.getOrDefault(name, Limits.unchanged(secret.settings()));
          Map<Long, Instant> deletions =
              findDeletionsToCancel(
                  item, secret, limitsOfSecret, engineLimitsForExpiry(item, engine));
          if (!deletions.isEmpty()) {
            cancellations.add(new WantedWrite.CancelDeletions(item, currentMount, name, deletions));
          }
          findRemovedRange(item, secret, limitsOfSecret, engine)
              .ifPresent(removedRange -> removedRanges.put(key, removedRange));
        });
    return new MergeResult(cancellations, reportVersionsInOlderSnapshot(removedRanges));
  }

  /**
   * An engine's {@code delete_version_after=-1s} also turns off its secrets' own expiry. If a
   * secret's value is reverted, that old setting is ignored here, as it is in saved plans. They
   * would count as outdated if the secret gained an undelete that they don't list.
   */
  private Limits engineLimitsForExpiry(ItemRef item, Limits engine) {
    if (KvVersionLimits.disablesExpiry(engine.beforeIncident()) && hasValueToRevert(item)) {
      return new Limits(new JsonObject(), engine.afterIncident());
    }
    return engine;
  }

  /** Returns the deletion times that the incident's shorter lifetime has set, by version. */
  private Map<Long, Instant> findDeletionsToCancel(
      ItemRef item, KvMetadata secret, Limits limitsOfSecret, Limits engine) {
    Optional<Duration> oldLifetime =
        KvVersionLimits.versionLifetime(limitsOfSecret.beforeIncident(), engine.beforeIncident());
    Optional<Duration> shorterLifetime =
        KvVersionLimits.versionLifetime(limitsOfSecret.afterIncident(), engine.afterIncident())
            .filter(lifetime -> oldLifetime.isEmpty() || lifetime.compareTo(oldLifetime.get()) < 0);
    if (shorterLifetime.isEmpty()) {
      return Map.of();
    }

    // Ignore versions that are so old that they would also have expired under the old lifetime.
    Instant writtenSince =
        oldLifetime.map(now::minus).filter(incidentStart::isBefore).orElse(incidentStart);
    return secret.findScheduledDeletions(
        shorterLifetime.get(), laterOfTimeAndRunWrite(item, writtenSince));
  }

  /**
   * Returns the versions that a lowered {@code max_versions} has removed. For example, if the limit
   * went from 10 to 2, a secret at version 12 has lost the versions 3 to 10.
   */
  private static Optional<RemovedRange> findRemovedRange(
      ItemRef item, KvMetadata secret, Limits limitsOfSecret, Limits engine) {
    long oldLimit =
        KvVersionLimits.maxVersions(limitsOfSecret.beforeIncident(), engine.beforeIncident());
    long newLimit =
        KvVersionLimits.maxVersions(limitsOfSecret.afterIncident(), engine.afterIncident());
    long oldestUnderOldLimit = Math.max(1, secret.currentVersion() - oldLimit + 1);
    if (newLimit < oldLimit && oldestUnderOldLimit < secret.oldestVersion()) {
      return Optional.of(new RemovedRange(item, oldestUnderOldLimit, secret.oldestVersion()));
    }
    return Optional.empty();
  }

  private boolean hasValueToRevert(ItemRef item) {
    SecretState old = states.before.secrets().get(item.id());
    SecretState stateAfterIncident = states.after.secrets().get(item.id());
    return selection.selects(item)
        && old != null
        && stateAfterIncident != null
        && old.valueHash().isPresent()
        && !old.valueHash().equals(stateAfterIncident.valueHash());
  }

  /**
   * Returns {@code time}, unless the incident is an earlier {@code recover} or {@code undo} that
   * wrote this secret later. Then it returns the time of that write, so that the version which is
   * being reverted isn't undeleted.
   */
  private Instant laterOfTimeAndRunWrite(ItemRef item, Instant time) {
    return Optional.ofNullable(states.after.secrets().get(item.id()))
        .filter(writtenState ->
            states.mode.revertsEarlierRun()
                && selection.selects(item)
                && !writtenState.writtenAt().isEmpty())
        .map(writtenState -> Instant.parse(writtenState.writtenAt()))
        .filter(time::isBefore)
        .orElse(time);
  }

  /** Reports the removed versions that the older snapshot has. Ranges are by KV metadata key. */
  private List<UnrevertedChange> reportVersionsInOlderSnapshot(
      Map<String, RemovedRange> removedRanges) throws IOException {
    List<UnrevertedChange> unrevertedChanges = new ArrayList<>();
    OpenSnapshot snapshot = older.snapshot();
    snapshot.scan(
        removedRanges.keySet(),
        (key, content) -> {
          RemovedRange removedRange = removedRanges.get(key);
          if (removedRange != null) {
            List<String> versions =
                KvMetadata.read(key, content.read()).undestroyedVersions().stream()
                    .filter(number -> number >= removedRange.start() && number < removedRange.end())
                    .map(String::valueOf)
                    .toList();
            if (!versions.isEmpty()) {
              unrevertedChanges.add(
                  new UnrevertedChange(
                      removedRange.item(), MergeSkipReason.REMOVED_VERSIONS, versions));
            }
          }
        });
    return unrevertedChanges;
  }
}
