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
 */
final class VersionLossFinder {

  private final SnapshotMounts older;
  private final ThreeStates states;
  private final SnapshotMounts fresh;
  private final UndoSelection selection;

  /**
   * The IDs of the KV configurations and secrets whose version limits aren't reverted, because
   * someone edited them again after the incident.
   */
  private final Set<String> conflicts;

  /**
   * The settings of a KV engine or secret before the incident ({@code old}) and after it ({@code
   * damaged}).
   */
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
   * @param records the result of the main merge, which shows the version limits that can't be
   *     reverted because of a conflict
   */
  VersionLossFinder(
      SnapshotMounts older,
      ThreeStates states,
      SnapshotMounts fresh,
      UndoSelection selection,
      MergeResult records) {
    this.older = older;
    this.states = states;
    this.fresh = fresh;
    this.selection = selection;
    this.conflicts =
        records.unreverted().stream()
            .filter(unrevertedChange ->
                unrevertedChange.reason() == MergeSkipReason.EDITED_LATER
                    && unrevertedChange.details().stream()
                        .anyMatch(KvVersionLimits.NAMES::contains))
            .map(unrevertedChange -> unrevertedChange.item().id())
            .collect(Collectors.toSet());
  }

  MergeResult find() throws IOException {
    Map<String, Map<String, Limits>> ofSecrets = findChangedSecrets();
    List<MergeResult> found = new ArrayList<>();
    for (NamespacedMount old : older.all()) {
      Optional<KvMount> mount =
          KvMount.of(old.entry(), older.namespaceContaining(old)).filter(KvMount::isVersioned);
      Optional<NamespacedMount> current = fresh.byUuid(old.uuid());
      if (mount.isPresent() && current.isPresent()) {
        Optional<Limits> ofEngine = findChangeOf(old, mount.get());
        if (ofEngine.isPresent() || ofSecrets.containsKey(old.uuid())) {
          JsonObject settings =
              new KvSecrets(fresh.namespaceContaining(current.get()))
                  .engineSettings(current.get().entry());
          found.add(
              search(
                  old,
                  current.get(),
                  mount.get(),
                  ofEngine.orElse(Limits.unchanged(settings)),
                  ofSecrets.getOrDefault(old.uuid(), Map.of())));
        }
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
              .map(damaged -> new Limits(old.settings(), damaged.settings()))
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

  private MergeResult search(
      NamespacedMount old,
      NamespacedMount current,
      KvMount mount,
      Limits engine,
      Map<String, Limits> secrets)
      throws IOException {
    // Start one second early, because the snapshot's time is rounded to seconds.
    Instant since = older.snapshot().takenAt().minusSeconds(1);
    Instant now = fresh.snapshot().takenAt();
    List<WantedWrite> kept = new ArrayList<>();
    Map<String, Gap> gaps = new HashMap<>();
    fresh
        .snapshot()
        .scan(
            List.of(mount.listingStoragePrefix()),
            (key, content) -> {
              KvMetadata secret = KvMetadata.read(key, content.read());
              ItemRef item =
                  ItemRef.of(
                      older.storagePrefixOf(old) + secret.name(),
                      old.path().resolve(secret.name()));
              if (selection.isExcludedOrUnwritable(item)) {
                return;
              }
              Limits own = secrets.getOrDefault(secret.name(), Limits.unchanged(secret.settings()));
              // Saved plans ignore the engine's -1s, and another undelete in one of their secrets
              // would outdate them.
              Limits expiry =
                  KvVersionLimits.disablesExpiry(engine.beforeIncident()) && hasValueToRevert(item)
                      ? new Limits(new JsonObject(), engine.afterIncident())
                      : engine;
              // Ignore versions that are so old that they would also have expired under the
              // delete_version_after from before the incident.
              Instant oldest =
                  KvVersionLimits.lifetime(own.beforeIncident(), expiry.beforeIncident())
                      .map(now::minus)
                      .filter(since::isBefore)
                      .orElse(since);
              shortenedLifetime(own, expiry)
                  .map(lifetime ->
                      secret.findScheduledDeletions(lifetime, notBeforeRunsWrite(item, oldest)))
                  .filter(ends -> !ends.isEmpty())
                  .ifPresent(ends ->
                      kept.add(
                          new WantedWrite.CancelDeletions(item, current, secret.name(), ends)));
              long limit =
                  KvVersionLimits.maxVersions(own.beforeIncident(), engine.beforeIncident());
              long firstKept = Math.max(1, secret.currentVersion() - limit + 1);
              if (KvVersionLimits.maxVersions(own.afterIncident(), engine.afterIncident()) < limit
                  && firstKept < secret.oldestVersion()) {
                gaps.put(key, new Gap(item, firstKept, secret.oldestVersion()));
              }
            });
    return new MergeResult(kept, findInFirstSnapshot(gaps));
  }

  private boolean hasValueToRevert(ItemRef item) {
    SecretState old = states.before.secrets().get(item.id());
    SecretState damaged = states.after.secrets().get(item.id());
    return selection.wants(item)
        && old != null
        && damaged != null
        && old.hash().isPresent()
        && !old.hash().equals(damaged.hash());
  }

  /**
   * Returns {@code time}, or the time at which the reverted run wrote this secret if that is later.
   * Reverting a run must never undelete the version that the run wrote.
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

  private static Optional<Duration> shortenedLifetime(Limits own, Limits engine) {
    Optional<Duration> old =
        KvVersionLimits.lifetime(own.beforeIncident(), engine.beforeIncident());
    return KvVersionLimits.lifetime(own.afterIncident(), engine.afterIncident())
        .filter(damaged -> old.isEmpty() || damaged.compareTo(old.get()) < 0);
  }

  /**
   * Reports the removed versions that are still readable in the snapshot from before the incident.
   *
   * @param gaps the ranges of removed versions, by the storage key of each secret's metadata
   */
  private List<UnrevertedChange> findInFirstSnapshot(Map<String, Gap> gaps) throws IOException {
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
