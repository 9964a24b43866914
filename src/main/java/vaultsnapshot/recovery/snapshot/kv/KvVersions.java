package vaultsnapshot.recovery.snapshot.kv;

import com.google.gson.JsonNull;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.KvVersionField;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Reads the secret versions of a KV v2 engine. Each version has its own storage entry, whose key is
 * a salted hash of the secret's path and the version number. One pass is enough, because an archive
 * has the metadata first, then the salt, and then the versions.
 */
public final class KvVersions {
  private static final byte[] NO_DATA = "null".getBytes(StandardCharsets.US_ASCII);

  private final Namespace namespace;
  private final KvMount mount;
  private final List<Version> unsalted = new ArrayList<>();
  private final NavigableMap<String, Version> wanted = new TreeMap<>();
  private boolean hasNoSalt;

  private record Version(KvMetadata secret, long number) {}

  KvVersions(Namespace namespace, KvMount mount) {
    this.namespace = namespace;
    this.mount = mount;
  }

  /** Chooses which version of a secret to read, if any. */
  @FunctionalInterface
  public interface VersionFilter {
    Optional<Long> version(KvMetadata secret, Instant takenAt) throws IOException;
  }

  /**
   * Reads, for each of the engine's secrets, the version that the filter selects. If a version's
   * data is missing from the snapshot, the receiver gets content that throws when it is read.
   */
  void read(VersionFilter filter, Content.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    read(List.of(mount.namePrefix()), filter, receiver);
  }

  /**
   * Reads, for each named secret, the version that the filter selects. The secrets are looked up
   * directly where possible. Otherwise the filter sees all of the engine's secrets, so it must
   * reject those that aren't named.
   */
  void readSome(Collection<String> names, VersionFilter filter, Content.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    Set<String> keys = new HashSet<>();
    KvNames.of(namespace, mount)
        .ifPresent(known -> names.forEach(name -> keys.add(known.metadataKey(name))));
    // If a computed storage key isn't in the snapshot, search all secrets, because the server may
    // encrypt names differently.
    boolean hasAll = namespace.snapshot().getAll(keys).size() == names.size();
    read(hasAll ? keys : List.of(mount.namePrefix()), filter, receiver);
  }

  private KvMetadata metadata(EntryReader entry) throws IOException {
    return KvMetadata.read(entry.key(), namespace.decrypt(entry));
  }

  private void read(
      Collection<String> prefixes, VersionFilter filter, Content.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    try (EntryReader reader = namespace.open()) {
      for (String prefix : EntryReader.inStoredOrder(prefixes)) {
        while (reader.next(prefix)) {
          KvMetadata secret = metadata(reader);
          filter
              .version(secret, reader.archive().time())
              .ifPresent(number -> unsalted.add(new Version(secret, number)));
        }
      }
      Instant takenAt = reader.archive().time();
      readData(
          reader,
          (version, content) ->
              receiver.accept(path(version), () -> secret(version, content, takenAt)));
    }
    for (Version lost : unsalted) {
      receiver.accept(
          path(lost),
          () -> {
            throw new ExplainedException(
                "This secret's data is missing from the snapshot. Choose another snapshot"
                    + " with --snapshot.");
          });
    }
  }

  /**
   * Passes the name of each given secret to the receiver, with the stored JSON data of its newest
   * version. The data is an empty array if it is missing from the snapshot.
   */
  public static void readNewest(
      Namespace namespace,
      KvMount mount,
      Collection<KvMetadata> secrets,
      BiConsumer<String, byte[]> receiver)
      throws IOException, InterruptedException {
    KvVersions versions = new KvVersions(namespace, mount);
    secrets.forEach(secret -> versions.unsalted.add(new Version(secret, secret.currentVersion())));
    try (EntryReader reader = namespace.open()) {
      versions.readData(
          reader,
          (version, content) ->
              receiver.accept(
                  version.secret().name(),
                  ProtobufMessage.read(
                      versions.path(version),
                      content.read(),
                      message -> message.bytes(KvVersionField.DATA))));
    }
    // Pass missing data as empty instead of failing, so that the other secrets can still be
    // recovered. Writing the affected secret later fails with an explanation.
    versions.unsalted.forEach(lost -> receiver.accept(lost.secret().name(), new byte[0]));
  }

  @FunctionalInterface
  private interface DataReceiver {
    void accept(Version version, Content<byte[]> content) throws IOException, InterruptedException;
  }

  /**
   * Passes the data of each selected version, listed in {@link #unsalted}, to the receiver.
   * Afterwards, that list has only the versions whose data is missing from the snapshot.
   */
  private void readData(EntryReader reader, DataReceiver receiver)
      throws IOException, InterruptedException {
    if (reader.find(mount.storage() + "salt")) {
      useSalt(new String(namespace.decrypt(reader), StandardCharsets.UTF_8));
    } else {
      useTimes();
    }
    String versions = mount.storage() + "versions/";
    while (!wanted.isEmpty()) {
      if (!reader.next(hasNoSalt ? versions : wanted.firstKey())) {
        if (hasNoSalt) {
          break;
        }
        unsalted.add(wanted.pollFirstEntry().getValue());
        continue;
      }
      Content<byte[]> content = namespace.content(reader);
      Version version =
          wanted.remove(hasNoSalt ? createdTime(reader.key(), content) : reader.key());
      if (version != null) {
        receiver.accept(version, content);
      }
    }
    unsalted.addAll(wanted.values());
  }

  private String path(Version version) {
    return mount.path() + version.secret().name();
  }

  private static String createdTime(String key, Content<byte[]> version) throws IOException {
    return ProtobufMessage.read(
        key,
        version.read(),
        message -> KvMetadata.time(message.message(KvVersionField.CREATED_TIME)));
  }

  /**
   * Prepares to find each version's data by its creation time, in nanoseconds, for an engine whose
   * salt is missing. If the first write to an engine was rejected as too large, OpenBao never
   * stores the salt, and can't read the engine itself after a restart.
   */
  private void useTimes() {
    hasNoSalt = true;
    Map<String, List<Version>> byTime =
        unsalted.stream()
            .collect(
                Collectors.groupingBy(version -> version.secret().createdTime(version.number())));
    // Versions with the same creation time can't be told apart, so they count as missing.
    byTime.forEach((time, versions) ->
        versions.forEach(version ->
            wanted.put(
                versions.size() == 1 ? time : "ambiguous " + version.secret().name(), version)));
    unsalted.clear();
  }

  private KvSecret secret(Version version, Content<byte[]> content, Instant takenAt)
      throws IOException {
    String path = path(version);
    byte[] data =
        ProtobufMessage.read(path, content.read(), message -> message.bytes(KvVersionField.DATA));
    return new KvSecret(
        path,
        Arrays.equals(data, NO_DATA) ? JsonNull.INSTANCE : StoredJson.parse(path, data),
        version.secret().describe(version.number()),
        version.secret().settings(),
        version.secret().isDeleted(version.number(), takenAt));
  }

  private void useSalt(String salt) {
    for (Version version : unsalted) {
      wanted.put(key(mount, salt, version.secret().name(), version.number()), version);
    }
    unsalted.clear();
  }

  /** Returns the storage key of the data of one version of a secret. */
  public static String key(KvMount mount, String salt, String name, long version) {
    String hash = HexFormat.of().formatHex(hash(Sha256.newDigest(), salt, name, version));
    return mount.storage() + "versions/" + hash.substring(0, 3) + "/" + hash.substring(3);
  }

  public static byte[] hash(MessageDigest sha256, String salt, String name, long version) {
    return sha256.digest((salt + name + "|" + version).getBytes(StandardCharsets.UTF_8));
  }
}
