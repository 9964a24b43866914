package vaultsnapshot.recovery.undo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/** Reads the settings, versions and value hashes of secrets in one KV engine. Use it once. */
final class KvStateReader {
  /** From this many secrets, scanning the engine's metadata is faster than seeking to each. */
  private static final int MIN_SECRETS_FOR_FULL_SCAN = 10_000;

  private final UnsealedSnapshot snapshot;
  private final NamespaceReader namespace;
  private final NamespacedMount engine;
  private final String storagePrefix;
  private final Predicate<String> needsValue;
  private final Map<String, SecretState> states = new LinkedHashMap<>();

  /** Nearly all secrets have equal settings, and an object for each would dominate memory use. */
  private final Map<JsonObject, JsonObject> sharedSettings = new HashMap<>();

  /** Reading values is the slowest part, so {@code needsValue} picks KV v2 secrets by their ID. */
  KvStateReader(SnapshotMounts mounts, NamespacedMount engine, Predicate<String> needsValue) {
    this.needsValue = needsValue;
    this.snapshot = mounts.snapshot();
    this.namespace = mounts.namespaceReaderOf(engine);
    this.engine = engine;
    this.storagePrefix = mounts.storagePrefixOf(engine);
  }

  /**
   * Returns the given secrets that exist, by ID: the engine's storage prefix, followed by the name.
   * The storage keys may come from another snapshot.
   */
  Map<String, SecretState> read(Map<String, ParsedStorageKey> keysByName)
      throws IOException, InterruptedException {
    KvMount mount = KvMount.of(engine.tableEntry(), namespace).orElseThrow();
    if (mount.isVersioned()) {
      readVersioned(mount, keysByName);
    } else {
      snapshot.scan(
          keysByName.keySet().stream().map(storagePrefix::concat).toList(),
          (key, content) -> {
            String name = key.substring(storagePrefix.length());
            if (keysByName.containsKey(name)) {
              addState(
                  new SecretState(
                          engine.uuid(),
                          name,
                          /* valueHash= */ Optional.empty(),
                          /* entryHashes= */ Map.of(),
                          /* settings= */ Json.of(),
                          /* version= */ 0,
                          /* writtenAt= */ "",
                          /* deletionTime= */ Optional.empty(),
                          /* destroyedVersions= */ List.of(),
                          /* versionCount= */ 0,
                          /* oldestWrittenAt= */ "",
                          /* heldValue= */ Optional.empty())
                      .withHashesOf(parseValue(content.read())));
            }
          });
    }
    return states;
  }

  private void readVersioned(KvMount mount, Map<String, ParsedStorageKey> keysByName)
      throws IOException, InterruptedException {
    List<String> keys = keysByName.values().stream().map(ParsedStorageKey::storageKey).toList();
    // Seek directly to the given storage keys only if they are few and all are KV v2 metadata keys.
    // Keys from a snapshot taken before an upgrade from KV v1 don't exist in this snapshot.
    boolean seeksByKey =
        keys.size() < MIN_SECRETS_FOR_FULL_SCAN
            && keys.stream().allMatch(key -> key.startsWith(mount.secretsPrefix()));
    Instant takenAt = snapshot.takenAt();
    List<KvVersionReader.Version> neededVersions = new ArrayList<>();
    snapshot.scan(
        seeksByKey ? keys : List.of(mount.secretsPrefix()),
        (key, content) -> {
          KvMetadata metadata = KvMetadata.read(key, content.read());
          if (keysByName.containsKey(metadata.name())) {
            boolean hasValue = !metadata.isDeletedOrGone(takenAt);
            addState(stateWithoutValue(metadata, hasValue));
            if (hasValue && needsValue.test(storagePrefix + metadata.name())) {
              neededVersions.add(new KvVersionReader.Version(metadata, metadata.currentVersion()));
            }
          }
        });
    KvVersionReader.readVersions(
        namespace,
        mount,
        neededVersions,
        (version, value) ->
            states.computeIfPresent(
                storagePrefix + version.metadata().name(),
                (_, state) -> state.withHashesOf(parseValue(value))));
  }

  private SecretState stateWithoutValue(KvMetadata metadata, boolean hasValue) {
    int versionCount = metadata.undestroyedVersions().size() + metadata.destroyedVersions().size();
    return new SecretState(
        engine.uuid(),
        metadata.name(),
        // The real hash replaces this only for the secrets that needsValue picks.
        hasValue ? SecretState.UNREAD_HASH : Optional.empty(),
        Map.of(),
        sharedSettings.computeIfAbsent(metadata.settings(), settings -> settings),
        metadata.currentVersion(),
        metadata.versionCreatedTime(metadata.currentVersion()),
        metadata.newestDeletionTime(),
        metadata.destroyedVersions().stream().map(String::valueOf).toList(),
        versionCount,
        metadata.versionCreatedTime(metadata.currentVersion() - versionCount + 1),
        /* heldValue= */ Optional.empty());
  }

  private void addState(SecretState state) {
    states.put(storagePrefix + state.name(), state);
  }

  /**
   * Wraps a value as a string if it isn't a JSON object, so that one bad value doesn't abort the
   * reading of the other secrets. A later attempt to write that secret fails with the reason.
   */
  static JsonElement parseValue(byte[] value) {
    String text = new String(value, UTF_8);
    return Json.parseObject(text)
        .map(JsonElement.class::cast)
        .orElseGet(() -> new JsonPrimitive(text));
  }
}
