package vaultsnapshot.recovery.snapshot.kv;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.MissingFromSnapshotException;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** Reads the KV secrets of a namespace in a snapshot. */
public record KvSecrets(Namespace namespace) {

  /**
   * Lists the secrets at and below {@code path}, without their data. An empty path lists all.
   *
   * @param found receives each secret; they are unsorted, because KV v2 encrypts the names
   * @throws ExplainedException after the last one, if the list is incomplete
   */
  public void list(String path, Consumer<KvSecret> found) throws IOException {
    for (KvMount mount : listReadable(path, found)) {
      requireComplete(mount);
    }
  }

  /** Returns the engines that it has read. */
  private List<KvMount> listReadable(String path, Consumer<KvSecret> found) throws IOException {
    String folder = path.isEmpty() ? "" : path + "/";
    List<KvMount> mounts =
        namespace.mounts().stream()
            .flatMap(engine -> KvMount.of(engine, namespace).stream())
            .filter(mount -> mount.path().startsWith(folder) || folder.startsWith(mount.path()))
            .sorted(Comparator.comparing(KvMount::namePrefix))
            .toList();
    try (EntryReader reader = namespace.open()) {
      for (KvMount mount : mounts) {
        while (reader.next(mount.namePrefix())) {
          KvSecret secret = describe(mount, reader);
          if ((secret.path() + "/").startsWith(folder)) {
            found.accept(secret);
          }
        }
      }
    }
    return mounts;
  }

  private void requireComplete(KvMount mount) throws IOException {
    namespace.requireComplete(namespace.engineOf(mount.path()).orElseThrow());
    requireUpgraded(mount);
  }

  /**
   * An upgrade to KV v2 converts one secret after the other, and can take minutes. Until then, the
   * others are outside the engine's new folder, where no lookup finds them.
   */
  private void requireUpgraded(KvMount mount) throws IOException {
    if (!mount.versioned()) {
      return;
    }
    try (EntryReader reader = namespace.open()) {
      // Field 2 of the message UpgradeInfo is "done".
      if (reader.find(mount.storage() + "upgrading")
          && ProtobufMessage.read(reader.key(), namespace.decrypt(reader), info -> info.number(2))
              != 0) {
        return;
      }
    }
    try (EntryReader reader = namespace.open()) {
      while (reader.next(mount.folder())) {
        if (!reader.key().startsWith(mount.storage())) {
          throw new ExplainedException(
              "%s was being upgraded to KV v2 when the snapshot was taken, so only some of its secrets can be read. Choose an earlier or later snapshot with --snapshot."
                  .formatted(Printable.line(mount.path())));
        }
      }
    }
  }

  private KvSecret describe(KvMount mount, EntryReader reader) throws IOException {
    if (!mount.versioned()) {
      String path = mount.path() + reader.key().substring(mount.storage().length());
      return new KvSecret(path, new JsonObject());
    }
    KvMetadata metadata = KvMetadata.read(reader.key(), namespace.decrypt(reader));
    return new KvSecret(
        mount.path() + metadata.name(),
        new JsonObject(),
        metadata.describe(metadata.currentVersion()),
        new JsonObject(),
        metadata.isDeleted(reader.archive().time()));
  }

  /** Returns the settings of a KV v2 engine, such as {@code max_versions}. */
  public JsonObject engineSettings(Mount engine) throws IOException {
    Optional<KvMount> mount = KvMount.of(engine, namespace).filter(KvMount::versioned);
    if (mount.isEmpty()) {
      return new JsonObject();
    }
    try (EntryReader reader = namespace.open()) {
      // An engine whose settings were never changed has no such entry.
      byte[] settings =
          reader.find(mount.get().storage() + "config") ? namespace.decrypt(reader) : new byte[0];
      return ProtobufMessage.read(
          engine.path(), settings, message -> KvMetadata.settings(message, 1));
    }
  }

  /**
   * Reads the newest version of each secret in a folder, except deleted secrets.
   *
   * @param folder a path that ends with a slash
   * @return the paths of the deleted secrets
   * @throws MissingFromSnapshotException if there is none
   */
  public List<String> readFolder(String folder, Content.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    KvMount mount = mountOf(folder);
    requireComplete(mount);
    String names = folder.substring(mount.path().length());
    AtomicInteger found = new AtomicInteger();
    List<String> deleted = new ArrayList<>();
    Content.Visitor<KvSecret> counter =
        (path, secret) -> {
          found.incrementAndGet();
          receiver.accept(path, secret);
        };
    if (mount.versioned()) {
      new KvVersions(namespace, mount)
          .read(
              (metadata, takenAt) -> {
                boolean isInFolder = metadata.name().startsWith(names);
                if (isInFolder && metadata.isDeleted(takenAt)) {
                  deleted.add(mount.path() + metadata.name());
                  return Optional.empty();
                }
                return isInFolder ? Optional.of(metadata.currentVersion()) : Optional.empty();
              },
              counter);
    } else {
      readUnversioned(mount, names, counter);
    }
    if (found.get() == 0) {
      throw !deleted.isEmpty()
          ? new MissingFromSnapshotException(
              "All %d secrets in %s were deleted before the snapshot was taken."
                  .formatted(deleted.size(), folder))
          : notFound(folder);
    }
    return deleted;
  }

  private void readUnversioned(KvMount mount, String names, Content.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    try (EntryReader reader = namespace.open()) {
      while (reader.next(mount.storage() + names)) {
        String path = mount.path() + reader.key().substring(mount.storage().length());
        receiver.accept(path, unversioned(path, reader));
      }
    }
  }

  private Content<KvSecret> unversioned(String path, EntryReader entry) {
    Content<byte[]> data = namespace.content(entry);
    return () -> new KvSecret(path, StoredJson.parse(path, data.read()));
  }

  /**
   * Reads a secret.
   *
   * @param version the version to read, or nothing for the newest
   * @throws IOException if the snapshot doesn't contain the secret
   */
  public KvSecret read(String path, Optional<Long> version)
      throws IOException, InterruptedException {
    return find(path, version).read();
  }

  /** Like {@link #read}, but reads only whether the snapshot contains the secret. */
  public Content<KvSecret> find(String path, Optional<Long> version)
      throws IOException, InterruptedException {
    KvMount mount = mountOf(path);
    String name = path.substring(mount.path().length());
    List<Content<KvSecret>> found = new ArrayList<>();
    if (mount.versioned()) {
      new KvVersions(namespace, mount)
          .readOne(
              name,
              (metadata, _) ->
                  metadata.name().equals(name)
                      ? Optional.of(readableVersion(path, metadata, version))
                      : Optional.empty(),
              (_, secret) -> found.add(secret));
    } else if (version.isPresent()) {
      throw new ExplainedException(
          mount.path() + " is KV v1, which has no versions. Omit --secret-version.");
    } else {
      try (EntryReader reader = namespace.open()) {
        if (reader.find(mount.storage() + name)) {
          found.add(unversioned(path, reader));
        }
      }
    }
    if (found.isEmpty()) {
      requireComplete(mount);
      throw notFound(path);
    }
    return found.getFirst();
  }

  private static long readableVersion(String path, KvMetadata metadata, Optional<Long> version)
      throws IOException {
    if (metadata.readableVersions().isEmpty()) {
      throw new MissingFromSnapshotException(
          "The snapshot contains no readable version of %s. Choose an earlier snapshot with --snapshot."
              .formatted(path));
    }
    // As in Vault, version 0 is the newest.
    long number = version.filter(chosen -> chosen != 0).orElse(metadata.currentVersion());
    if (!metadata.readableVersions().contains(number)) {
      throw new MissingFromSnapshotException(
          "The snapshot doesn't contain version %d of %s, only %s.%s Choose another version with --secret-version, or an earlier snapshot with --snapshot."
              .formatted(
                  number,
                  path,
                  metadata.readableVersions(),
                  metadata.describe(number).isPresent() ? " That version was destroyed." : ""));
    }
    return number;
  }

  private KvMount mountOf(String path) throws IOException {
    Optional<Mount> engine = namespace.engineOf(path);
    if (engine.isEmpty()) {
      throw notFound(path);
    }
    return KvMount.of(engine.get(), namespace)
        .orElseThrow(() ->
            new ExplainedException(
                "%s is an engine of the type %s, which has no KV secrets."
                    .formatted(engine.get().path(), engine.get().type())));
  }

  /** Explains why there is no secret at {@code path}, with the other paths in the snapshot. */
  private ExplainedException notFound(String path) throws IOException {
    String folder = path.endsWith("/") ? path : path + "/";
    // The path of Vault's API, which people copy from policies and logs.
    String withoutData = path.replaceFirst("/(data|metadata)/", "/");
    Set<String> similar = new HashSet<>();
    listReadable(
        "",
        secret -> {
          if (secret.path().startsWith(folder)) {
            similar.add(folder);
          } else if (secret.path().equals(withoutData)) {
            similar.add(withoutData);
          }
        });
    if (similar.contains(folder)) {
      return new ExplainedException(
          "%s is a folder. List its secrets with 'kv list'. To recover all of them, run: %svault-snapshot recover %s"
              .formatted(
                  path,
                  namespace.path().isEmpty()
                      ? ""
                      : "VAULT_NAMESPACE=" + Printable.shellWord(namespace.path()) + " ",
                  Printable.shellWord(folder)));
    }
    if (similar.contains(withoutData)) {
      return new ExplainedException(
          "%s isn't in this snapshot, but %s is. Type the path without 'data/' or 'metadata/'."
              .formatted(path, withoutData));
    }
    return new MissingFromSnapshotException(
        "%s isn't in this snapshot. Choose another snapshot with --snapshot, or find the path and its namespace with 'kv list'."
            .formatted(path));
  }
}
