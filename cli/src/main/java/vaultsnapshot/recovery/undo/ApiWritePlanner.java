package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.KeptKvVersion;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.RepairRequests;
import vaultsnapshot.recovery.write.api.KvEngineLimits;
import vaultsnapshot.recovery.write.api.KvVersionLimits;

/**
 * Plans the writes of an undo that never need a pause, because the API can always make them
 * exactly: KV secrets, settings, quotas and follow-up requests. Each write hashes the current
 * values that it replaces, so that an edit after planning is noticed.
 */
final class ApiWritePlanner {
  private final SnapshotMounts currentMounts;
  private final List<WantedWrite> wantedWrites;
  private final IoSupplier<ServerVersion> server;

  /** By mount UUID: the reverted settings if the undo reverts them, or else the current ones. */
  private final Map<String, JsonObject> kvSettingsByMount = new HashMap<>();

  ApiWritePlanner(SnapshotMounts currentMounts, List<WantedWrite> wantedWrites) {
    this.currentMounts = currentMounts;
    this.wantedWrites = wantedWrites;
    this.server = IoSupplier.memoize(() -> ServerVersion.lastInstalled(currentMounts.snapshot()));
    for (WantedWrite write : wantedWrites) {
      if (write instanceof WantedWrite.Settings settings
          && settings.type().format() == RecordFormat.KV_SETTINGS) {
        kvSettingsByMount.put(settings.mount().uuid(), settings.wanted());
      }
    }
  }

  RoutedWrite plan(WantedWrite.KvSecret write) throws IOException, InterruptedException {
    Optional<SecretState> now = write.current();
    KvVersionLimits limits =
        new KvVersionLimits(
            now.map(SecretState::settings).orElse(Json.of()),
            write.settings(),
            KvEngineLimits.of(loadSettingsOf(write.mount()), server.get()));
    Difference difference =
        now.isPresent()
            ? describeUpdate(write, now.get(), limits)
            : describeRecreation(write, limits);
    return RoutedWrite.throughApi(write, withStartVersion(difference, write));
  }

  /**
   * Names the version that is written, unless it is the first snapshot's. Its hash ties a saved
   * plan to that value, which eviction could otherwise replace with the snapshot's.
   */
  private static Difference withStartVersion(Difference difference, WantedWrite.KvSecret write) {
    SecretState original = write.original();
    if (!write.revertsValue() || original.heldValue().isEmpty()) {
      return difference;
    }
    String writtenAt = KeptSecretDetails.format(Instant.parse(original.writtenAt()));
    Note note = SideEffect.FROM_START_VERSION.note(original.version(), writtenAt);
    return difference
        .plusRemarks(State.DIFFERENT, List.of(note))
        .plusLiveValuesHash(original.valueHash());
  }

  private static Difference describeRecreation(WantedWrite.KvSecret write, KvVersionLimits limits) {
    List<Note> remarks = new ArrayList<>();
    if (!write.revertsValue()) {
      remarks.add(SideEffect.METADATA_ONLY.note());
    }
    destroyedVersionNote(write).ifPresent(remarks::add);
    limits.autoDeleteNote().filter(_ -> write.revertsValue()).ifPresent(remarks::add);
    return Difference.of(State.MISSING, remarks);
  }

  /** Describes the write of a secret that exists, although its current version may be deleted. */
  private static Difference describeUpdate(
      WantedWrite.KvSecret write, SecretState now, KvVersionLimits limits) {
    List<FieldDiff> settingDiffs =
        FieldDiffs.between(SecretState.FIELD_RULES, now.settings(), write.settings());
    List<FieldDiff> fields = new ArrayList<>();
    if (write.revertsValue() && now.hasValue()) {
      fields.addAll(
          FieldDiffs.betweenSecrets(
              now.entryHashes(), write.original().entryHashes(), Integer::equals));
    }
    fields.addAll(settingDiffs);

    List<Note> remarks = new ArrayList<>(describeLosses(write, now, limits));
    destroyedVersionNote(write).ifPresent(remarks::add);
    boolean hasOnlyMetadata = !now.hasValue() && !hasVersions(now);
    if (hasOnlyMetadata && fields.isEmpty()) {
      remarks.add(SideEffect.HAS_NO_VERSION.note());
    }
    limits.autoDeleteNote().filter(_ -> write.revertsValue()).ifPresent(remarks::add);

    State state = write.revertsValue() && !now.hasValue() ? State.MISSING : State.DIFFERENT;
    // Settings aren't versioned, so changing them loses their current values.
    boolean keepsHistory = settingDiffs.isEmpty() && keepsCurrentValue(now, limits);
    return Difference.of(state, remarks)
        .plusFieldDiffs(state, fields)
        .withHistoryKept(keepsHistory)
        .withKeptVersion(findKeptVersion(write, now, limits))
        .withEvictionRated(number -> now.isVersionNewerThan(number, write.original()))
        .plusLiveValuesHash(List.of(now.valueHash(), now.settings()));
  }

  /** Returns false for a KV v1 secret, and for KV v2 metadata to which no value was written yet. */
  private static boolean hasVersions(SecretState state) {
    return state.version() > 0;
  }

  /** Returns whether a new value surely leaves the current one, if any, in the secret's history. */
  private static boolean keepsCurrentValue(SecretState now, KvVersionLimits limits) {
    if (!hasVersions(now)) {
      return !now.hasValue(); // KV v1 overwrites the value.
    }
    return limits.surelyKeepsCurrentVersion();
  }

  private static List<Note> describeLosses(
      WantedWrite.KvSecret write, SecretState now, KvVersionLimits limits) {
    boolean replacesValue = write.revertsValue() && now.hasValue();
    boolean losesValue = replacesValue && (!hasVersions(now) || limits.likelyLosesCurrentVersion());
    List<Note> losses = new ArrayList<>();
    if (replacesValue && now.hasDeletionTime() && !write.original().hasDeletionTime()) {
      losses.add(SideEffect.REPLACES_EXPIRING_VERSION.note());
    }
    if (losesValue) {
      losses.add(SideEffect.LOSES_VALUE.note());
    }
    limits.loweredLimitWarning(now.versionCount()).ifPresent(losses::add);
    // If the lost value is the only version, the note above has already said everything.
    boolean losesOnlyVersion = losesValue && now.versionCount() <= 1;
    if (write.revertsValue() && !losesOnlyVersion) {
      losses.addAll(
          limits.evictionNotes(
              now.version(),
              now.versionCount(),
              version -> now.destroyedVersions().contains(Long.toString(version))));
    }
    return losses;
  }

  private static Optional<Note> destroyedVersionNote(WantedWrite.KvSecret write) {
    return write.isFromDestroyedVersion()
        ? Optional.of(SideEffect.FROM_DESTROYED_VERSION.note(write.original().version()))
        : Optional.empty();
  }

  /** Returns the current version, if the user can still roll back to it after the write. */
  private static Optional<KeptKvVersion> findKeptVersion(
      WantedWrite.KvSecret write, SecretState now, KvVersionLimits limits) {
    boolean replacesVersion = write.revertsValue() && hasVersions(now) && now.hasValue();
    if (!replacesVersion || !keepsCurrentValue(now, limits)) {
      return Optional.empty();
    }
    return Optional.of(
        new KeptKvVersion(
            write.namespace(),
            write.mount().path().append(now.name()),
            now.version(),
            now.hasDeletionTime()));
  }

  /** Returns the settings under which the secrets are written, by their engine's mount UUID. */
  Map<String, JsonObject> kvSettingsByMount() throws IOException {
    Map<String, JsonObject> settings = new HashMap<>();
    for (WantedWrite write : wantedWrites) {
      if (write instanceof WantedWrite.KvSecret secret) {
        settings.put(secret.mount().uuid(), loadSettingsOf(secret.mount()));
      }
    }
    return settings;
  }

  private JsonObject loadSettingsOf(NamespacedMount engine) throws IOException {
    if (!kvSettingsByMount.containsKey(engine.uuid())) {
      kvSettingsByMount.put(
          engine.uuid(),
          new KvSecretReader(currentMounts.namespaceReaderOf(engine))
              .engineSettings(engine.tableEntry()));
    }
    return kvSettingsByMount.getOrDefault(engine.uuid(), Json.of());
  }

  static RoutedWrite plan(WantedWrite.Settings settings) {
    return RoutedWrite.throughApi(
        settings,
        describeFieldChanges(settings.type().fieldRules(), settings.current(), settings.wanted()));
  }

  static RoutedWrite plan(WantedWrite.Quota quota) {
    FieldRules rules = quota.wanted().fieldRules();
    JsonObject wanted = quotaFields(quota.wanted());
    Difference difference =
        quota
            .current()
            .map(now -> describeFieldChanges(rules, quotaFields(now), wanted))
            .orElse(Difference.MISSING);
    if (difference.state() == State.SAME) {
      // The merge wants a write although the fields match, so the quota applies to another mount
      // than before the incident.
      difference = Difference.of(State.DIFFERENT, List.of(SideEffect.REATTACHES_QUOTA.note()));
    }
    return RoutedWrite.throughApi(quota, difference);
  }

  static RoutedWrite plan(WantedWrite.CancelDeletions cancellation) {
    Note note = SideEffect.UNDELETES_VERSIONS.noteWithValues(cancellation.deletionTimes().keySet());
    Difference difference = Difference.of(State.DIFFERENT, List.of(note));
    return RoutedWrite.throughApi(
        cancellation, difference.plusLiveValuesHash(cancellation.deletionTimes()));
  }

  static RoutedWrite plan(WantedWrite.Repair repair) {
    return RoutedWrite.throughApi(repair, RepairRequests.differenceOf(repair));
  }

  /** Servers store the same path, and the default of {@code group_by}, in several ways. */
  private static JsonObject quotaFields(StoredItem quota) {
    JsonObject fields = quota.fields().deepCopy();
    fields.addProperty("mount_path", Quotas.mountPathOf(fields));
    fields.remove("namespace_path");
    fields.asMap().remove("group_by", new JsonPrimitive("ip"));
    return fields;
  }

  private static Difference describeFieldChanges(
      FieldRules rules, JsonObject now, JsonObject wanted) {
    return Difference.ofFields(State.DIFFERENT, FieldDiffs.between(rules, now, wanted))
        .plusLiveValuesHash(
            rules.differingFields(now, wanted).stream()
                .map(field -> rules.normalizedValue(now, field))
                .toList());
  }
}
