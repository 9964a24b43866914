package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.products.StoredFields;
import vaultsnapshot.recovery.recover.online.Difference.State;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;

/** A KV secret in the live cluster, as it was when this object was created. */
final class LiveSecret {
  private static final String DELETE_AFTER = "delete_version_after";

  private static final long DEFAULT_VERSIONS = 10;
  private static final JsonObject NEW_METADATA =
      Json.object(
              "{\"max_versions\":0,\"cas_required\":false,\"delete_version_after\":\"0s\",\"custom_metadata\":{},\"metadata_cas_required\":false}")
          .orElseThrow();

  private final DataApi api;
  private final String path;
  private final LiveEngine engine;
  private final JsonObject engineConfig;
  private final Optional<JsonObject> metadata;
  private final SecretVersions versions;

  /**
   * Reads the secret's settings and versions if it is in KV v2.
   *
   * @param engineConfig the live engine's settings that limit versions
   */
  LiveSecret(DataApi api, String path, LiveEngine engine, JsonObject engineConfig)
      throws IOException, InterruptedException {
    this.api = api;
    this.path = path;
    this.engine = engine;
    this.engineConfig = engineConfig;
    metadata = engine.isVersioned() ? api.read(engine.apiPath(path, "metadata")) : Optional.empty();
    versions = new SecretVersions(metadata);
  }

  /**
   * Compares it with a secret of the snapshot.
   *
   * @param named whether the user named this secret
   * @param advises whether to name a {@code vault} command instead, if that does the same
   */
  Difference compare(KvSecret wanted, boolean named, boolean advises)
      throws IOException, InterruptedException {
    Set<String> shown = metadata.orElse(NEW_METADATA).keySet();
    // Versions have the same numbers only in the same secret.
    List<Long> destroyed =
        named && versionOf(wanted).isPresent()
            ? versions.destroyedBefore(versionOf(wanted).get())
            : List.of();
    return compareValue(wanted, named, advises)
        .seeing(Difference.valuesOf(settings(wanted), metadata.orElse(NEW_METADATA)))
        .losing(StoredFields.otherThan(shown, wanted.settings()))
        .losing(
            destroyed.isEmpty()
                ? List.of()
                : List.of(
                    "its destroyed versions %s (to copy one, add --secret-version and --to)"
                        .formatted(destroyed)));
  }

  private Difference compareValue(KvSecret wanted, boolean named, boolean advises)
      throws IOException, InterruptedException {
    Optional<JsonElement> value = readValue(wanted);
    List<String> changes =
        new ArrayList<>(metadata.isEmpty() ? List.of() : changedSettings(wanted));
    long limit = Math.max(maxVersions(wanted.settings()), maxVersions(engineConfig));
    if (changes.stream().anyMatch(change -> change.startsWith("change max_versions"))
        && versions.count() > (limit == 0 ? DEFAULT_VERSIONS : limit)) {
      changes.add("with this limit, the next write destroys older versions");
    }
    if (value.isPresent() && isSame(value.get(), wanted.value())) {
      Optional<String> end =
          unwantedEnd(wanted).map(time -> "Vault will delete the current version at " + time);
      if (end.isPresent() && changes.isEmpty() && newVersionsEnd(wanted).isPresent()) {
        return new Difference(State.SAME, 0, List.of(end.get() + " (delete_version_after)"));
      }
      end.ifPresent(changes::add);
      return Difference.ofSettings(changes);
    }
    // These commands leave the settings as they are.
    Optional<String> advice =
        named && advises && changes.isEmpty()
            ? versionOf(wanted).flatMap(this::adviceFor)
            : Optional.empty();
    if (advice.isPresent()) {
      return Difference.because(advice.get());
    }
    newVersionsEnd(wanted).ifPresent(changes::add);
    long number = wanted.metadata().map(version -> version.get("version").getAsLong()).orElse(1L);
    if (named && engine.isVersioned() && versions.current() == 0 && number > 1) {
      changes.add("version %d comes back as version 1".formatted(number));
    }
    if (value.isEmpty()) {
      return new Difference(State.MISSING, 0, changes);
    }
    changes.addAll(changedFields(value.get(), wanted.data()));
    // The old limit of versions is written before the value.
    if (!engine.isVersioned()
        || Stream.of(metadata.orElse(NEW_METADATA), wanted.settings())
            .anyMatch(own -> Math.max(maxVersions(own), maxVersions(engineConfig)) == 1)) {
      changes.add("this can't be undone");
      return new Difference(State.LOSES_VALUE, value.get().hashCode(), changes);
    }
    changes.add(
        "to undo this later, run: vault kv rollback -version=%d %s"
            .formatted(versions.current(), quotedPath()));
    return new Difference(State.DIFFERENT, value.get().hashCode(), changes);
  }

  /** Returns when Vault will delete the present version, if the snapshot's version had no end. */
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

  /** Says whether Vault deletes a version that {@link #write} adds. */
  private Optional<String> newVersionsEnd(KvSecret wanted) {
    // A secret of KV v1 has no settings, so the present ones stay.
    return deletion(
        wanted.settings().isEmpty() ? metadata.orElse(NEW_METADATA) : wanted.settings(),
        engineConfig);
  }

  /** Returns the present value, or nothing if there is none or if it is deleted. */
  private Optional<JsonElement> readValue(KvSecret wanted)
      throws IOException, InterruptedException {
    if (!engine.isVersioned()) {
      return api.read(path).map(data -> data);
    }
    if (metadata.isEmpty()) {
      return Optional.empty();
    }
    // A version never changes, so its number and time are enough.
    return versionOf(wanted).filter(versions::isReadable).equals(Optional.of(versions.current()))
        ? Optional.of(wanted.value())
        : api.read(engine.apiPath(path, "data")).map(version -> version.get("data"));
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

  /** KV v2 rounds large numbers in its answers. KV v1 returns them as they are. */
  private boolean isSame(JsonElement live, JsonElement wanted) {
    return engine.isVersioned() ? live.equals(wanted) : Json.isIdentical(live, wanted);
  }

  private List<String> changedSettings(KvSecret wanted) {
    JsonObject live = metadata.orElse(NEW_METADATA).deepCopy();
    live.add("custom_metadata", Json.objectOrEmpty(live, "custom_metadata"));
    return EngineSettings.changes(settings(wanted), live);
  }

  /** Adds the settings that are off. A secret of KV v1 has none, so the present ones stay. */
  private static JsonObject settings(KvSecret wanted) {
    JsonObject settings = wanted.settings().isEmpty() ? Json.of() : NEW_METADATA.deepCopy();
    settings.asMap().putAll(wanted.settings().asMap());
    return settings;
  }

  /** Names the fields, because their values are secret. */
  private List<String> changedFields(JsonElement value, JsonObject wanted) {
    JsonObject live = value instanceof JsonObject fields ? fields : new JsonObject();
    Set<String> names = new TreeSet<>(live.keySet());
    names.addAll(wanted.keySet());
    return names.stream()
        .filter(name ->
            !live.has(name) || !wanted.has(name) || !isSame(live.get(name), wanted.get(name)))
        .map(name -> (!live.has(name) ? "add " : wanted.has(name) ? "change " : "remove ") + name)
        .toList();
  }

  private static long maxVersions(JsonObject settings) {
    return Json.wholeNumber(settings, "max_versions").orElse(0L);
  }

  /** Says after which time Vault deletes a new version: the shorter one of both settings. */
  static Optional<String> deletion(JsonObject own, JsonObject engineConfig) {
    return Stream.of(own, engineConfig)
        .flatMap(settings -> Json.text(settings, DELETE_AFTER).stream())
        .filter(time -> time.matches("(\\d+h)?(\\d+m)?[\\d.]+s") && !time.equals("0s"))
        .min(Comparator.comparing(time -> Duration.parse("PT" + time)))
        .map("Vault will delete it after "::concat);
  }

  /**
   * Returns how to bring back the version that was the newest at {@code time}, if Vault still has
   * it. This needs no snapshot. Only a snapshot can show that nothing differs, because the settings
   * have no versions.
   *
   * @param version the version that the user wants instead of the newest
   */
  Optional<String> adviceFor(Instant time, Optional<Long> version) {
    return version
        .or(() -> versions.newestAt(time))
        .filter(number -> versions.existedAt(number, time))
        .flatMap(this::adviceFor);
  }

  /** Returns how to make a version current that Vault still has, if it isn't. */
  private Optional<String> adviceFor(long version) {
    if (versions.isDestroyed(version)) {
      return Optional.empty();
    }
    boolean undelete = versions.isDeleted(version);
    boolean rollback = version != versions.current();
    if (!undelete && !rollback) {
      return Optional.empty();
    }
    if (deletion(metadata.orElse(NEW_METADATA), engineConfig).isPresent()) {
      // Vault would delete the version again, and its commands don't say so.
      return Optional.empty();
    }
    return Optional.of(
        "Vault still has version %s, which has this value. Nothing was changed. To make it current, run:%s%s"
            .formatted(
                version,
                undelete ? "\nvault kv undelete -versions=" + version + " " + quotedPath() : "",
                rollback ? "\nvault kv rollback -version=" + version + " " + quotedPath() : ""));
  }

  /** Writes the value, and in KV v2 also the settings. Fails if the secret has changed. */
  void write(KvSecret wanted) throws IOException, InterruptedException {
    if (!engine.isVersioned()) {
      api.write(path, wanted.data(), wanted.data());
      return;
    }
    // The settings come first, because they limit how long the new version stays.
    Optional<VaultException> refused = Optional.empty();
    if (!changedSettings(wanted).isEmpty()) {
      try {
        JsonObject body = settings(wanted);
        // OpenBao can demand the number of the present settings. Vault ignores it.
        body.addProperty(
            "metadata_cas",
            metadata
                .flatMap(live -> Json.wholeNumber(live, "current_metadata_version"))
                .orElse(0L));
        api.write(engine.apiPath(path, "metadata"), body, wanted.settings());
      } catch (VaultException failure) {
        refused = Optional.of(failure);
      }
    }
    // Vault decides on a version's end when it is written, so only a new one stays.
    if (readValue(wanted).filter(live -> isSame(live, wanted.value())).isEmpty()
        || (unwantedEnd(wanted).isPresent() && newVersionsEnd(wanted).isEmpty())) {
      JsonObject options = Json.of("cas", versions.current());
      JsonObject body = Json.of("options", options, "data", wanted.value());
      api.write(engine.apiPath(path, "data"), body, wanted.data());
    }
    if (refused.isPresent()) {
      throw new ExplainedException(
          "It has its value again, but not its custom metadata and settings: "
              + refused.get().getMessage());
    }
  }

  private String quotedPath() {
    return api.arguments(path);
  }
}
