package vaultsnapshot.recovery.snapshot.kv;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.MissingFromSnapshotException;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.UpgradeInfoField;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** Reads the KV secrets of a namespace in a snapshot. */
public record KvSecretReader(NamespaceReader namespace) {
  /**
   * Matches the secret paths that are safe to look up directly, because neither the server nor the
   * CLI could interpret them as a different path, or as the engine's {@code config}.
   */
  private static final Pattern UNAMBIGUOUS_NAME =
      Pattern.compile("(?!data/|metadata/|config/?$)\\w[\\w.-]*(/\\w[\\w.-]*)*/?");

  /**
   * Lists the secrets at and below {@code path}, without their data. An empty path lists all
   * secrets in the namespace.
   *
   * @param found receives each secret. The secrets are unsorted, because KV v2 encrypts their names
   * @throws ExplainedException after all readable secrets were passed on, if an engine is
   *     incomplete in the snapshot, for example during an upgrade to KV v2
   */
  public void list(String path, Consumer<ListedSecret> found) throws IOException {
    for (KvMount mount : listUnchecked(path, found)) {
      requireComplete(mount);
    }
  }

  /**
   * Returns true if a direct lookup proves that a KV v2 engine has nothing at or below a path,
   * which is much faster than decrypting all names. False means that something exists there, or
   * that the lookup can't tell.
   */
  public boolean certainlyLacks(Mount engine, String name) throws IOException {
    Optional<KvMount> mount = KvMount.of(engine, namespace).filter(KvMount::isVersioned);
    Optional<KvPathCipher> cipher =
        mount.isPresent() ? KvPathCipher.of(namespace, mount.get()) : Optional.empty();
    if (cipher.isEmpty()
        || !UNAMBIGUOUS_NAME.matcher(name).matches()
        || !isUpgradeDone(mount.get())) {
      return false;
    }
    try (EntryReader sampleReader = namespace.openEntryReader();
        EntryReader lookupReader = namespace.openEntryReader()) {
      // First check that the computed storage key is right for an existing secret, because another
      // server version may encrypt names differently.
      if (!sampleReader.nextWithPrefix(mount.get().secretsPrefix())) {
        return false;
      }
      KvMetadata sample = KvMetadata.read(sampleReader.key(), namespace.decrypt(sampleReader));
      return cipher.get().storageKeyOf(sample.name()).equals(sampleReader.key())
          && !lookupReader.nextWithPrefix(cipher.get().storageKeyOf(name.replaceFirst("/$", "")));
    }
  }

  /** Lists the secrets at and below a path. Returns their engines, which may be incomplete. */
  private List<KvMount> listUnchecked(String path, Consumer<ListedSecret> found)
      throws IOException {
    String prefix = path.isEmpty() ? "" : path + "/";
    List<KvMount> mounts =
        namespace.mounts().stream()
            .flatMap(engine -> KvMount.of(engine, namespace).stream())
            .filter(mount -> mount.path().startsWith(prefix) || prefix.startsWith(mount.path()))
            .sorted(Comparator.comparing(KvMount::secretsPrefix))
            .toList();
    try (EntryReader reader = namespace.openEntryReader()) {
      for (KvMount mount : mounts) {
        while (reader.nextWithPrefix(mount.secretsPrefix())) {
          ListedSecret secret = toListedSecret(mount, reader);
          if (secret.path().startsWith(prefix) || secret.path().equals(path)) {
            found.accept(secret);
          }
        }
      }
    }
    return mounts;
  }

  private void requireComplete(KvMount mount) throws IOException {
    namespace.requireNotBeingRemoved(namespace.mountOf(mount.path()).orElseThrow());
    requireNotMidUpgrade(mount);
  }

  /**
   * Fails if the engine was in the middle of an upgrade to KV v2. An upgrade converts secrets one
   * by one and can take minutes, and lookups can't find the unconverted ones, which are still
   * outside KV v2's prefix.
   */
  private void requireNotMidUpgrade(KvMount mount) throws IOException {
    if (!mount.isVersioned() || isUpgradeDone(mount)) {
      return;
    }
    try (EntryReader reader = namespace.openEntryReader()) {
      while (reader.nextWithPrefix(mount.mountStoragePrefix())) {
        if (!reader.key().startsWith(mount.entriesPrefix())) {
          throw new ExplainedException(
              "%s was being upgraded to KV v2 when the snapshot was taken, so only some of its secrets can be read. Choose an earlier or later snapshot with --snapshot."
                  .formatted(TerminalText.escapeLine(mount.path())));
        }
      }
    }
  }

  private boolean isUpgradeDone(KvMount mount) throws IOException {
    String key = mount.entriesPrefix() + "upgrading";
    byte[] upgradeInfo = namespace.readRecord(key).orElse(new byte[0]);
    return ProtobufMessage.read(key, upgradeInfo, info -> info.varint(UpgradeInfoField.DONE)) != 0;
  }

  private ListedSecret toListedSecret(KvMount mount, EntryReader reader) throws IOException {
    if (!mount.isVersioned()) {
      String path = mount.path() + reader.key().substring(mount.entriesPrefix().length());
      return new ListedSecret(path, Optional.empty(), /* isDeleted= */ false);
    }
    KvMetadata metadata = KvMetadata.read(reader.key(), namespace.decrypt(reader));
    return new ListedSecret(
        mount.path() + metadata.name(),
        metadata.newestVersion(),
        metadata.isDeletedOrGone(reader.cursor().takenAt()));
  }

  public JsonObject engineSettings(Mount engine) throws IOException {
    Optional<KvMount> mount = KvMount.of(engine, namespace).filter(KvMount::isVersioned);
    if (mount.isEmpty()) {
      return new JsonObject();
    }
    // There is no entry until the settings are changed. An empty message gives the defaults.
    byte[] settings =
        namespace.readRecord(mount.get().entriesPrefix() + "config").orElse(new byte[0]);
    return ProtobufMessage.read(engine.path(), settings, KvMetadata::engineSettings);
  }

  /** Selects the secrets to read: by name in KV v1, and with {@code chooseVersion} in KV v2. */
  public interface SecretSelector extends KvVersionReader.VersionChooser {
    /** Returns whether to read this KV v1 secret. The selector may also note that it exists. */
    boolean visitAndSelect(String name);
  }

  /**
   * Reads the secrets of an engine that the selector chooses, in one pass over the snapshot.
   *
   * @param names paths within the engine, which only speed up the search: the selector must reject
   *     other secrets. A path that is empty or ends with a slash stands for all secrets under it
   */
  public void read(
      Mount engine,
      Collection<String> names,
      SecretSelector selector,
      LazyContent.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    KvMount mount = requireKvMount(engine.path());
    boolean includesPrefix = names.stream().anyMatch(name -> name.isEmpty() || name.endsWith("/"));
    if (includesPrefix) {
      requireComplete(mount);
    }
    if (!mount.isVersioned()) {
      readKvV1Secrets(mount, names, selector, receiver);
    } else if (includesPrefix) {
      new KvVersionReader(namespace, mount).read(selector, receiver);
    } else {
      new KvVersionReader(namespace, mount).readNamed(names, selector, receiver);
    }
  }

  private void readKvV1Secrets(
      KvMount mount,
      Collection<String> names,
      SecretSelector selector,
      LazyContent.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    try (EntryReader reader = namespace.openEntryReader()) {
      for (String prefix : EntryReader.inArchiveOrder(names)) {
        while (reader.nextWithPrefix(mount.entriesPrefix() + prefix)) {
          String name = reader.key().substring(mount.entriesPrefix().length());
          if (selector.visitAndSelect(name)) {
            receiver.accept(mount.path() + name, lazyKvV1Secret(mount.path() + name, reader));
          }
        }
      }
    }
  }

  private LazyContent<KvSecret> lazyKvV1Secret(String path, EntryReader entry) {
    LazyContent<byte[]> data = namespace.decryptLazily(entry);
    return () -> new KvSecret(path, StoredJson.parse(path, data.read()));
  }

  /** Reads the given version, or else the newest. Fails if the snapshot doesn't contain it. */
  public KvSecret read(String path, Optional<Long> version)
      throws IOException, InterruptedException {
    return readLazily(path, version).read();
  }

  /** Like {@link #read}, but decrypts the secret's data only when the result is read. */
  public LazyContent<KvSecret> readLazily(String path, Optional<Long> version)
      throws IOException, InterruptedException {
    KvMount mount = requireKvMount(path);
    String name = path.substring(mount.path().length());
    List<LazyContent<KvSecret>> found = new ArrayList<>();
    if (mount.isVersioned()) {
      new KvVersionReader(namespace, mount)
          .readNamed(
              List.of(name),
              (metadata, _) ->
                  metadata.name().equals(name)
                      ? Optional.of(requireReadableVersion(path, metadata, version))
                      : Optional.empty(),
              (_, secret) -> found.add(secret));
    } else if (version.isPresent()) {
      throw new ExplainedException(
          mount.path() + " is KV v1, which has no versions. Omit --secret-version.");
    } else {
      try (EntryReader reader = namespace.openEntryReader()) {
        if (reader.seekTo(mount.entriesPrefix() + name)) {
          found.add(lazyKvV1Secret(path, reader));
        }
      }
    }
    if (found.isEmpty()) {
      requireComplete(mount);
      throw diagnoseNotFound(path);
    }
    return found.getFirst();
  }

  private static long requireReadableVersion(
      String path, KvMetadata metadata, Optional<Long> version) throws IOException {
    Optional<String> reason = unreadableVersionMessage(path, metadata, version);
    if (reason.isPresent()) {
      throw new MissingFromSnapshotException(reason.get());
    }
    return metadata.resolveVersionNumber(version);
  }

  public static Optional<String> unreadableVersionMessage(
      String path, KvMetadata metadata, Optional<Long> version) {
    long number = metadata.resolveVersionNumber(version);
    if (metadata.undestroyedVersions().contains(number)) {
      return Optional.empty();
    }
    if (metadata.undestroyedVersions().isEmpty()) {
      return Optional.of(
          "The snapshot contains no readable version of %s. Choose an earlier snapshot with --snapshot."
              .formatted(path));
    }
    return Optional.of(
        "The snapshot doesn't contain version %d of %s. Available versions: %s.%s Choose another version with --secret-version, or an earlier snapshot with --snapshot."
            .formatted(
                number,
                path,
                metadata.undestroyedVersions(),
                metadata.apiMetadataOf(number).isPresent()
                    ? " Version " + number + " was destroyed before the snapshot was taken."
                    : ""));
  }

  private KvMount requireKvMount(String path) throws IOException {
    Optional<Mount> engine = namespace.mountOf(path);
    if (engine.isEmpty()) {
      throw diagnoseNotFound(path);
    }
    return KvMount.of(engine.get(), namespace)
        .orElseThrow(() ->
            new ExplainedException(
                "%s is a secrets engine of type %s, so it has no KV secrets."
                    .formatted(engine.get().path(), engine.get().type())));
  }

  private ExplainedException diagnoseNotFound(String path) throws IOException {
    requireNoneMistyped(List.of(path));
    return new MissingFromSnapshotException(notFoundMessage(path));
  }

  public static String notFoundMessage(String path) {
    return "%s isn't in this snapshot. Choose another snapshot with --snapshot, or find the path and its namespace with 'kv list'."
        .formatted(path);
  }

  /** Fails if a lookup missed secrets because of an upgrade to KV v2, or a mistyped path. */
  public void requireReallyAbsent(Mount engine, Collection<String> paths) throws IOException {
    requireNotMidUpgrade(requireKvMount(engine.path()));
    requireNoneMistyped(paths);
  }

  private void requireNoneMistyped(Collection<String> paths) throws IOException {
    Map<String, String> messagesByPath = new HashMap<>();
    for (String path : paths) {
      // People copy the API's form of a path, with data/ or metadata/, from policies and logs.
      String pathWithoutEndpoint = path.replaceFirst("/(data|metadata)/", "/");
      if (!pathWithoutEndpoint.equals(path)) {
        messagesByPath.put(
            pathWithoutEndpoint,
            ("%s isn't in this snapshot, but %s is. Specify the path without 'data/' or"
                    + " 'metadata/'.")
                .formatted(path, pathWithoutEndpoint));
      }
      String prefix = path.endsWith("/") ? path : path + "/";
      messagesByPath.put(
          prefix,
          "%s is a path that contains secrets, not a secret itself. List its secrets with 'kv list'. To recover all of them, end the path with a slash."
              .formatted(path));
    }
    List<String> found = new ArrayList<>();
    listUnchecked(
        "",
        secret -> {
          for (String path : PathPrefixes.selfAndParents(secret.path())) {
            if (found.isEmpty() && messagesByPath.containsKey(path)) {
              found.add(messagesByPath.get(path));
            }
          }
        });
    if (!found.isEmpty()) {
      throw new ExplainedException(found.getFirst());
    }
  }
}
