package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;

/** A KV secret in the live cluster, as it was when this object was created. */
public final class LiveSecret {

  /** The settings of a new secret. */
  private static final JsonObject NEW_METADATA =
      Json.of(
          "max_versions",
          0,
          "cas_required",
          false,
          "delete_version_after",
          "0s",
          "custom_metadata",
          Json.of(),
          "metadata_cas_required",
          false);

  private static final Fields SETTINGS = Fields.ofApi().withDefaults(NEW_METADATA);

  private final LiveMount engine;
  private final String name;
  private final JsonObject engineConfig;
  private final Optional<JsonObject> metadata;
  private final SecretVersions versions;

  /**
   * Reads the secret's settings and versions if it is in KV v2.
   *
   * @param name the secret's path below the engine
   * @param engineConfig the live engine's settings that limit versions
   */
  public LiveSecret(LiveMount engine, String name, JsonObject engineConfig)
      throws IOException, InterruptedException {
    this.engine = engine;
    this.name = name;
    this.engineConfig = engineConfig;
    metadata = engine.isVersioned() ? engine.read("metadata/" + name) : Optional.empty();
    versions = new SecretVersions(metadata);
  }

  /**
   * Compares the live secret with a secret of the snapshot.
   *
   * @param named whether the user named this secret
   * @param prefersUndelete whether to undelete the current version if it is the wanted one
   */
  public LiveComparison compare(KvSecret wanted, boolean named, boolean prefersUndelete)
      throws IOException, InterruptedException {
    Optional<JsonElement> value = readValue(wanted);
    Difference settings = compareSettings(wanted.settings());
    boolean undeletes =
        prefersUndelete
            && settings.state() == State.SAME
            && versionOf(wanted).equals(Optional.of(versions.current()))
            && canUndelete();
    Difference difference =
        (undeletes ? undeletion() : compareValue(wanted, value, named)).losing(settings.lost());
    if (hasMetadata()) {
      difference = difference.seeing(List.of(settings.seen(), versions.current()));
    }
    // Version numbers are comparable only if the live secret is the one from the snapshot.
    List<Long> destroyed = versionOf(wanted).map(versions::destroyedBefore).orElse(List.of());
    if (named && !destroyed.isEmpty()) {
      difference =
          difference.losing(List.of(MergeSkipReason.DESTROYED_VERSIONS.listing(destroyed)));
    }
    return new LiveComparison(difference, undeletes ? this::undelete : () -> write(wanted, value));
  }

  /** With delete_version_after, Vault would delete the version again. */
  boolean canUndelete() throws IOException, InterruptedException {
    if (!versions.isDeleted(versions.current())
        || versions.isDestroyed(versions.current())
        || currentLimits().deletion().isPresent()) {
      return false;
    }
    JsonObject query = Json.of("path", engine.path() + "undelete/" + name);
    return Task.unlessRefused(() -> engine.api().write("sys/capabilities-self", query)).stream()
        .flatMap(response -> Json.texts(response, "capabilities").stream())
        .anyMatch(List.of("root", "update")::contains);
  }

  Difference undeletion() {
    return Difference.of(State.MISSING, List.of(SideEffect.UNDELETES.note(versions.current())));
  }

  void undelete() throws IOException, InterruptedException {
    engine.write("undelete/" + name, Json.of("versions", List.of(versions.current())));
  }

  Optional<JsonObject> metadata() {
    return metadata;
  }

  SecretVersions versions() {
    return versions;
  }

  SecretLimits currentLimits() {
    return limitsWith(Json.of());
  }

  /**
   * Compares the live secret with a secret that has settings, but never had a version. A current
   * value stays.
   */
  public LiveComparison compareWithoutValue(JsonObject settings) {
    List<Note> warning = limitsWith(settings).destruction(versions.count()).stream().toList();
    return new LiveComparison(
        hasMetadata()
            ? compareSettings(settings).plus(State.DIFFERENT, warning)
            : Difference.of(State.MISSING, List.of(SideEffect.METADATA_ONLY.note())),
        () -> write(settings, Optional.empty()));
  }

  /** Returns whether KV v2 has its metadata, even if its newest version is deleted. */
  public boolean hasMetadata() {
    return metadata.isPresent();
  }

  /**
   * Returns whether the secret's newest version is still the same. A version's value never changes.
   *
   * @param writtenAt an empty text if the secret had no version yet
   */
  public boolean isAsAt(long version, String writtenAt, boolean wasReadable) {
    return hasMetadata()
        && versions.current() == version
        && (writtenAt.isEmpty()
            || (versions.contains(version, Instant.parse(writtenAt))
                && versions.isReadable(version) == wasReadable));
  }

  public boolean isDestroyed(long version) {
    return versions.has(version) && versions.isDestroyed(version);
  }

  /**
   * Returns whether the secret has the wanted value, and in KV v2 whether that was written after
   * version {@code previous}.
   */
  public boolean hasNewValue(KvSecret wanted, long previous)
      throws IOException, InterruptedException {
    return (!engine.isVersioned() || versions.current() > previous)
        && hasValue(readValue(wanted), wanted);
  }

  public boolean hasSettings(JsonObject settings) {
    return compareSettings(settings).state() == State.SAME;
  }

  /** Returns whether Vault got this secret only after the wanted version was written. */
  public boolean isCreatedAfter(KvSecret wanted) {
    Optional<Instant> created = metadata.flatMap(LiveSecret::createdTime);
    Optional<Instant> written = wanted.metadata().flatMap(LiveSecret::createdTime);
    return created.isPresent() && written.isPresent() && created.get().isAfter(written.get());
  }

  /**
   * Returns the warning for a secret that was written several times after the wanted version.
   *
   * @param isSameMount whether the version comes from this mount, so that the numbers are
   *     comparable
   */
  public List<Note> writesSince(KvSecret wanted, boolean isSameMount) {
    if (isCreatedAfter(wanted)) {
      return versions.writesAfter(0);
    }
    return wanted
        .metadata()
        .filter(_ -> isSameMount)
        .map(version -> versions.writesAfter(version.get("version").getAsLong()))
        .orElse(List.of());
  }

  private static Optional<Instant> createdTime(JsonObject metadata) {
    return Json.text(metadata, "created_time").filter(time -> !time.isEmpty()).map(Instant::parse);
  }

  private Difference compareValue(KvSecret wanted, Optional<JsonElement> value, boolean named) {
    List<FieldDiff> settings =
        hasMetadata() ? compareSettings(wanted.settings()).fields() : List.of();
    SecretLimits limits = limitsWith(wanted.settings());
    List<Note> effects = new ArrayList<>(limits.destruction(versions.count()).stream().toList());
    boolean keepsSettings = settings.isEmpty() && effects.isEmpty();
    if (hasValue(value, wanted)) {
      Optional<Instant> end = unwantedEnd(wanted);
      if (end.isPresent() && keepsSettings && limits.deletion().isPresent()) {
        return Difference.of(State.SAME, List.of(Omission.SCHEDULED_DELETION.note(end.get())));
      }
      end.ifPresent(_ -> effects.add(SideEffect.REPLACES_EXPIRING_VERSION.note()));
      if (end.isPresent() && limits.deletion().isEmpty()) {
        effects.addAll(versions.evictionBy(limits));
      }
      return Difference.ofFields(State.DIFFERENT, settings).plus(State.DIFFERENT, effects);
    }
    limits.deletion().ifPresent(effects::add);
    versionOf(wanted)
        .filter(versions::isDestroyed)
        .map(SideEffect.FROM_DESTROYED_VERSION::note)
        .ifPresent(effects::add);
    if (hasMetadata() && versions.current() == 0 && settings.isEmpty()) {
      effects.add(SideEffect.HAS_NO_VERSION.note());
    }
    long number = wanted.metadata().map(version -> version.get("version").getAsLong()).orElse(1L);
    if (named && engine.isVersioned() && versions.current() == 0 && number > 1) {
      effects.add(SideEffect.RENUMBERED.note(number));
    }
    if (value.isEmpty() || !limits.keepsOneVersion()) {
      effects.addAll(versions.evictionBy(limits));
    }
    if (value.isEmpty()) {
      return Difference.of(State.MISSING, effects).changing(State.MISSING, settings);
    }
    JsonObject entries = value.get() instanceof JsonObject object ? object : new JsonObject();
    boolean losesValue = !engine.isVersioned() || limits.keepsOneVersion();
    effects.add(
        losesValue
            ? SideEffect.LOSES_VALUE.note()
            : SideEffect.KEEPS_VERSION.note(versions.current()));
    State state = losesValue ? State.LOSES_VALUE : State.DIFFERENT;
    return Difference.of(state, effects)
        .changing(state, FieldDiffs.ofSecret(entries.asMap(), wanted.data().asMap(), this::isSame))
        .changing(state, settings)
        .seeing(value.get());
  }

  /**
   * Returns when Vault will delete the current version, if the snapshot's version had no deletion
   * time.
   */
  private Optional<Instant> unwantedEnd(KvSecret wanted) {
    boolean hadEnd =
        wanted
            .metadata()
            .filter(version -> !version.get("deletion_time").getAsString().isEmpty())
            .isPresent();
    return metadata.isEmpty() || hadEnd
        ? Optional.empty()
        : versions.deletionTime(versions.current());
  }

  /** A secret of KV v1 has no settings, so the current ones stay. */
  private SecretLimits limitsWith(JsonObject wanted) {
    JsonObject current = metadata.orElse(NEW_METADATA);
    return new SecretLimits(current, wanted.isEmpty() ? current : wanted, engineConfig);
  }

  /** Returns the current value, or nothing if there is none or if it is deleted. */
  private Optional<JsonElement> readValue(KvSecret wanted)
      throws IOException, InterruptedException {
    if (!engine.isVersioned()) {
      return engine.read(name).map(data -> data);
    }
    if (metadata.isEmpty()) {
      return Optional.empty();
    }
    if (!versionOf(wanted).filter(versions::isReadable).equals(Optional.of(versions.current()))) {
      return readCurrentData();
    }
    // A version never changes, but its data can be gone. A token that can't read the data has only
    // the metadata to go by.
    boolean hasData = Task.unlessRefused(() -> readCurrentData().isPresent()).orElse(true);
    return hasData ? Optional.of(wanted.value()) : Optional.empty();
  }

  private Optional<JsonElement> readCurrentData() throws IOException, InterruptedException {
    return unlessDataIsLost(() -> engine.read("data/" + name)).map(version -> version.get("data"));
  }

  /**
   * 'kv metadata delete' deletes the versions' data first. If it is cancelled, the metadata still
   * lists them, and reading one gives status 500.
   */
  static Optional<JsonObject> unlessDataIsLost(Task<Optional<JsonObject>> read)
      throws IOException, InterruptedException {
    try {
      return read.run();
    } catch (VaultException failure) {
      if (Failures.message(failure).contains("could not find version data")) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** Returns the number of the wanted version if Vault has or had the same one. */
  private Optional<Long> versionOf(KvSecret wanted) {
    return wanted
        .metadata()
        .filter(version ->
            versions.contains(
                version.get("version").getAsLong(),
                Instant.parse(version.get("created_time").getAsString())))
        .map(version -> version.get("version").getAsLong());
  }

  private boolean hasValue(Optional<JsonElement> value, KvSecret wanted) {
    return value.isPresent() && isSame(value.get(), wanted.value());
  }

  /** KV v2 rounds large numbers in its answers. KV v1 returns them as they are. */
  private boolean isSame(JsonElement live, JsonElement wanted) {
    return engine.isVersioned() ? live.equals(wanted) : Json.isIdentical(live, wanted);
  }

  /** A secret of KV v1 has no settings, so the current ones stay. */
  private Difference compareSettings(JsonObject wanted) {
    if (wanted.isEmpty()) {
      return Difference.SAME;
    }
    JsonObject live = metadata.orElse(NEW_METADATA).deepCopy();
    live.keySet().retainAll(NEW_METADATA.keySet());
    return new JsonItem(wanted, SETTINGS).differenceTo(live, State.DIFFERENT);
  }

  /**
   * Writes the value, and in KV v2 also the settings. In KV v2, this fails if another version was
   * written since the comparison.
   */
  private void write(KvSecret wanted, Optional<JsonElement> comparedValue)
      throws IOException, InterruptedException {
    // Vault sets a version's deletion time when it is written, so avoiding that deletion takes a
    // new version.
    boolean needsVersion =
        !engine.isVersioned()
            || !hasValue(comparedValue, wanted)
            || (unwantedEnd(wanted).isPresent()
                && limitsWith(wanted.settings()).deletion().isEmpty());
    write(wanted.settings(), needsVersion ? Optional.of(wanted) : Optional.empty());
  }

  /**
   * Writes the settings if they differ, and then the value.
   *
   * @param value becomes the newest version. In KV v2, check-and-set fails if another version was
   *     written since the read
   */
  public void write(JsonObject settings, Optional<KvSecret> value)
      throws IOException, InterruptedException {
    if (!engine.isVersioned()) {
      JsonObject data = value.orElseThrow().data();
      engine.api().write(engine.path() + name, data, data);
      return;
    }
    // The settings come first, because they limit how long the new version stays.
    Optional<VaultException> refused = Optional.empty();
    try {
      if (!hasSettings(settings) || (metadata.isEmpty() && value.isEmpty())) {
        writeSettings(settings);
      }
    } catch (VaultException.PermissionDenied failure) {
      // A restricted token can still recover the value, unless the wrong limits would then apply.
      // Without metadata, there is no history for max_versions to destroy.
      List<FieldDiff> risky =
          compareSettings(settings).fields().stream()
              .filter(field -> hasMetadata() || !field.name().equals("max_versions"))
              .toList();
      if (SecretLimits.areAmong(risky)) {
        throw failure;
      }
      refused = Optional.of(failure);
    }
    if (value.isPresent()) {
      JsonObject options = Json.of("cas", versions.current());
      JsonObject body = Json.of("options", options, "data", value.get().value());
      engine.api().write(engine.path() + "data/" + name, body, value.get().data());
    }
    if (refused.isPresent()) {
      throw value.isEmpty()
          ? refused.get()
          : new ExplainedException(
              "The value was recovered, but not its custom metadata and settings: "
                  + refused.get().getMessage());
    }
  }

  private void writeSettings(JsonObject wanted) throws VaultException, InterruptedException {
    JsonObject body = NEW_METADATA.deepCopy();
    body.asMap().putAll(wanted.asMap());
    // OpenBao can require check-and-set for metadata. Vault ignores this field.
    body.addProperty(
        "metadata_cas",
        Json.wholeNumber(metadata.orElse(NEW_METADATA), "current_metadata_version").orElse(0L));
    engine.api().write(engine.path() + "metadata/" + name, body, wanted);
  }
}
