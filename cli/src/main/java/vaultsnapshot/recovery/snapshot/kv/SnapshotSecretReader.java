package vaultsnapshot.recovery.snapshot.kv;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/** Reads the versions at one path of a snapshot's KV engine. The secret may not exist. */
public final class SnapshotSecretReader {
  private final NamespaceReader namespace;
  private final NamespacedMount mount;
  private final String name;

  private SnapshotSecretReader(NamespaceReader namespace, NamespacedMount mount, String name) {
    this.namespace = namespace;
    this.mount = mount;
    this.name = name;
  }

  /** Returns nothing unless the path, which includes its namespace, is inside a KV engine. */
  public static Optional<SnapshotSecretReader> at(SnapshotMounts mounts, String path) {
    return mounts
        .findMountOf(path)
        .filter(mount -> path.length() > mount.fullPathText().length())
        .filter(
            mount -> KvMount.of(mount.tableEntry(), mounts.namespaceReaderOf(mount)).isPresent())
        .map(mount ->
            new SnapshotSecretReader(
                mounts.namespaceReaderOf(mount),
                mount,
                path.substring(mount.fullPathText().length())));
  }

  public NamespacedMount mount() {
    return mount;
  }

  /** Returns the secret's path below its mount. */
  public String name() {
    return name;
  }

  /** Lists the versions. A snapshot has the data of all but the destroyed ones. */
  public List<KvVersion> versions() throws IOException, InterruptedException {
    List<KvVersion> versions = new ArrayList<>();
    KvMount engine = KvMount.of(mount.tableEntry(), namespace).orElseThrow();
    if (engine.isVersioned()) {
      // The filter collects the history and chooses no version, so that no data is read.
      new KvVersionReader(namespace, engine)
          .readNamed(
              List.of(name),
              (metadata, takenAt) -> {
                if (metadata.name().equals(name)) {
                  versions.addAll(metadata.versionStates(takenAt));
                }
                return Optional.empty();
              },
              (_, _) -> {});
    }
    return versions;
  }

  /** Returns the fields of a version, or else of the newest one. */
  public JsonObject read(Optional<Long> version) throws IOException, InterruptedException {
    // KV v1 has only one value, whatever version is requested.
    return new KvSecretReader(namespace)
        .read(
            mount.tableEntry().path() + name,
            version.filter(_ -> mount.tableEntry().typeLabel().equals(Mount.KV_V2)))
        .data();
  }
}
