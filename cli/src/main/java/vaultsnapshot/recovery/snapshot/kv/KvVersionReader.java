package vaultsnapshot.recovery.snapshot.kv;

import com.google.gson.JsonNull;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.KvVersionField;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Reads the secret versions of a KV v2 engine. Each version has its own storage entry, whose key is
 * a salted hash of the secret's path and the version number. One pass is enough, because an archive
 * has the metadata first, then the salt, and then the versions.
 */
public final class KvVersionReader {
  private static final byte[] JSON_NULL = "null".getBytes(StandardCharsets.US_ASCII);

  private final NamespaceReader namespace;
  private final KvMount mount;

  public record Version(KvMetadata metadata, long number) {}

  KvVersionReader(NamespaceReader namespace, KvMount mount) {
    this.namespace = namespace;
    this.mount = mount;
  }

  @FunctionalInterface
  public interface VersionChooser {
    Optional<Long> chooseVersion(KvMetadata metadata, Instant takenAt) throws IOException;
  }

  /**
   * Reads, for each of the engine's secrets, the version that the chooser picks. If a version's
   * data is missing from the snapshot, the receiver gets content that throws when it is read.
   */
  void read(VersionChooser chooser, LazyContent.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    read(List.of(mount.secretsPrefix()), chooser, receiver);
  }

  /**
   * Reads the chosen version of each named secret. If they can't be looked up directly, the chooser
   * sees all of the engine's secrets, so it must reject those that aren't named.
   */
  void readNamed(
      Collection<String> names, VersionChooser chooser, LazyContent.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    Set<String> keys = new HashSet<>();
    KvPathCipher.of(namespace, mount)
        .ifPresent(cipher -> names.forEach(name -> keys.add(cipher.storageKeyOf(name))));
    // Search all secrets if there is no cipher, and so no keys. Also do so if a computed key isn't
    // in the snapshot, because the server may encrypt names differently.
    boolean foundAllKeys = namespace.snapshot().readRecords(keys).size() == names.size();
    read(foundAllKeys ? keys : List.of(mount.secretsPrefix()), chooser, receiver);
  }

  private void read(
      Collection<String> prefixes, VersionChooser chooser, LazyContent.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    List<Version> selected = new ArrayList<>();
    List<Version> missing;
    try (EntryReader reader = namespace.openEntryReader()) {
      for (String prefix : EntryReader.inArchiveOrder(prefixes)) {
        while (reader.nextWithPrefix(prefix)) {
          KvMetadata metadata = KvMetadata.read(reader.key(), namespace.decrypt(reader));
          chooser
              .chooseVersion(metadata, reader.cursor().takenAt())
              .ifPresent(number -> selected.add(new Version(metadata, number)));
        }
      }
      Instant takenAt = reader.cursor().takenAt();
      missing =
          readData(
              reader,
              selected,
              (version, content) ->
                  receiver.accept(path(version), () -> toSecret(version, content, takenAt)));
    }
    for (Version missingVersion : missing) {
      receiver.accept(
          path(missingVersion),
          () -> {
            throw new ExplainedException(
                "This secret's data is missing from the snapshot. Choose another snapshot"
                    + " with --snapshot.");
          });
    }
  }

  /**
   * Passes each version to the receiver, with its stored JSON data. The data is an empty array if
   * it is missing from the snapshot.
   */
  public static void readVersions(
      NamespaceReader namespace,
      KvMount mount,
      List<Version> versions,
      BiConsumer<Version, byte[]> receiver)
      throws IOException, InterruptedException {
    KvVersionReader versionReader = new KvVersionReader(namespace, mount);
    List<Version> missing;
    try (EntryReader reader = namespace.openEntryReader()) {
      missing =
          versionReader.readData(
              reader,
              versions,
              (version, content) ->
                  receiver.accept(
                      version,
                      ProtobufMessage.read(
                          versionReader.path(version),
                          content.read(),
                          message -> message.bytes(KvVersionField.DATA))));
    }
    // Pass missing data as empty instead of failing, so that the other secrets can still be
    // recovered. Writing the affected secret later fails with an explanation.
    missing.forEach(missingVersion -> receiver.accept(missingVersion, new byte[0]));
  }

  @FunctionalInterface
  private interface DataReceiver {
    void accept(Version version, LazyContent<byte[]> content)
        throws IOException, InterruptedException;
  }

  /** Passes each version's data to the receiver, and returns the versions that have none. */
  private List<Version> readData(EntryReader reader, List<Version> versions, DataReceiver receiver)
      throws IOException, InterruptedException {
    return readByCreationTime(readBySalt(reader, versions, receiver), receiver);
  }

  private List<Version> readBySalt(
      EntryReader reader, List<Version> versions, DataReceiver receiver)
      throws IOException, InterruptedException {
    if (!reader.seekTo(mount.saltKey())) {
      return versions;
    }
    String salt = new String(namespace.decrypt(reader), StandardCharsets.UTF_8);
    // Sorted, because the reader only moves forward.
    Map<String, Version> versionsByKey = new TreeMap<>();
    versions.forEach(version ->
        versionsByKey.put(
            dataStorageKey(mount, salt, version.metadata().name(), version.number()), version));
    List<Version> missing = new ArrayList<>();
    for (Map.Entry<String, Version> entry : versionsByKey.entrySet()) {
      if (reader.seekTo(entry.getKey())) {
        receiver.accept(entry.getValue(), namespace.decryptLazily(reader));
      } else {
        missing.add(entry.getValue());
      }
    }
    return missing;
  }

  private String path(Version version) {
    return mount.path() + version.metadata().name();
  }

  private static String readCreatedTime(String key, LazyContent<byte[]> version)
      throws IOException {
    return ProtobufMessage.read(
        key,
        version.read(),
        message -> KvMetadata.formatTime(message.message(KvVersionField.CREATED_TIME)));
  }

  /**
   * Finds the data that the stored salt doesn't lead to, by its creation time in nanoseconds. If
   * the first write to an engine was rejected, OpenBao never stores the salt that it uses from then
   * on. After a restart, it stores another one.
   */
  private List<Version> readByCreationTime(List<Version> versions, DataReceiver receiver)
      throws IOException, InterruptedException {
    Map<String, Version> unreadByTime = new HashMap<>();
    for (Version version : versions) {
      if (version.metadata().undestroyedVersions().contains(version.number())) {
        unreadByTime.put(version.metadata().versionCreatedTime(version.number()), version);
      }
    }
    if (unreadByTime.isEmpty()) {
      return versions;
    }

    Set<Version> missing = new LinkedHashSet<>(versions);
    try (EntryReader reader = namespace.openEntryReader()) {
      // Versions with the same creation time can't be told apart, so they count as missing.
      unreadByTime.keySet().removeAll(findSharedTimes(reader, unreadByTime.keySet()));
      while (!unreadByTime.isEmpty() && reader.nextWithPrefix(mount.versionsPrefix())) {
        LazyContent<byte[]> content = namespace.decryptLazily(reader);
        Version version = unreadByTime.remove(readCreatedTime(reader.key(), content));
        if (version != null) {
          missing.remove(version);
          receiver.accept(version, content);
        }
      }
    }
    return List.copyOf(missing);
  }

  /** Returns those of the times at which the engine created more than one version. */
  private Set<String> findSharedTimes(EntryReader reader, Set<String> times) throws IOException {
    Set<String> seen = new HashSet<>();
    Set<String> shared = new HashSet<>();
    while (reader.nextWithPrefix(mount.secretsPrefix())) {
      KvMetadata metadata = KvMetadata.read(reader.key(), namespace.decrypt(reader));
      for (long number : metadata.undestroyedVersions()) {
        String time = metadata.versionCreatedTime(number);
        if (times.contains(time) && !seen.add(time)) {
          shared.add(time);
        }
      }
    }
    return shared;
  }

  private KvSecret toSecret(Version version, LazyContent<byte[]> content, Instant takenAt)
      throws IOException {
    String path = path(version);
    byte[] data =
        ProtobufMessage.read(path, content.read(), message -> message.bytes(KvVersionField.DATA));
    return new KvSecret(
        path,
        Arrays.equals(data, JSON_NULL) ? JsonNull.INSTANCE : StoredJson.parse(path, data),
        version.metadata().apiMetadataOf(version.number()),
        version.metadata().settings(),
        version.metadata().isDeletedOrGone(version.number(), takenAt));
  }

  public static String dataStorageKey(KvMount mount, String salt, String name, long version) {
    String hash =
        HexFormat.of().formatHex(saltedVersionHash(Sha256.newDigest(), salt, name, version));
    return mount.versionsPrefix() + hash.substring(0, 3) + "/" + hash.substring(3);
  }

  public static byte[] saltedVersionHash(
      MessageDigest sha256, String salt, String name, long version) {
    return sha256.digest((salt + name + "|" + version).getBytes(StandardCharsets.UTF_8));
  }
}
