package vaultsnapshot.recovery.contents.rewrite;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.contents.EntryReader;
import vaultsnapshot.recovery.contents.Mount;
import vaultsnapshot.recovery.contents.MountTables;
import vaultsnapshot.recovery.contents.Namespace;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.SealedSnapshot;
import vaultsnapshot.recovery.contents.ServerVersion;

/**
 * Adds lost secrets engines and login methods from an older snapshot to a fresh snapshot of the
 * same cluster. After a restore, these mounts are exactly as they were, and all other data as it is
 * now.
 *
 * <p>The fresh snapshot contains the rate limits that pause the clients. So the rate limits come
 * from a third snapshot, which is taken just before the pause. Their configuration stays in the
 * merged snapshot, because it says how to end the pause on standbys.
 */
public final class MountMerge {
  private static final String QUOTAS = "sys/quotas/";
  private static final String LIMITS = QUOTAS + "rate-limit/";
  private static final Pattern TABLES = Pattern.compile(MountTables.ENTRIES);

  private final OpenSnapshot older;
  private final String namespace;
  private final Namespace source;
  private final List<Mount> mounts;
  private final ByteArrayOutputStream quotas = new ByteArrayOutputStream();
  private final ByteArrayOutputStream limits = new ByteArrayOutputStream();
  private final String hashOfMounts;

  /**
   * Checks that the mounts fit into the cluster.
   *
   * @param namespace without a slash at its end; empty for the root namespace
   * @param mounts mounts of this namespace in {@code older}
   */
  public MountMerge(
      OpenSnapshot beforePause, OpenSnapshot older, String namespace, List<Mount> mounts)
      throws IOException {
    this.older = older;
    this.namespace = namespace;
    this.source = older.namespace(namespace);
    this.mounts = mounts;
    requireSameCluster(beforePause);
    MountConflicts.findRemains(beforePause, namespace, mounts);
    copy(beforePause, QUOTAS, quotas);
    copy(beforePause, LIMITS, limits);
    hashOfMounts = hash(older.archive(), inFoldersOf(mounts));
  }

  /** The entries are copied as they are stored, so the cluster must have their keys and format. */
  private void requireSameCluster(OpenSnapshot present) throws IOException {
    Predicate<String> needed = inFoldersOf(mounts).or(key -> key.startsWith("core/mounts"));
    try (EntryReader reader = new EntryReader(older.archive().open())) {
      while (reader.next("")) {
        if (needed.test(reader.key())) {
          present.keyring().decrypt(reader.key(), reader.value());
        }
      }
    } catch (DamagedArchiveException otherKeys) {
      throw new ExplainedException(SealedSnapshot.OTHER_CLUSTER, otherKeys);
    }
    ServerVersion then = ServerVersion.of(older);
    ServerVersion now = ServerVersion.of(present);
    if (then.openBao() != now.openBao() || now.isOlderThan(then)) {
      throw new ExplainedException(
          "The snapshot comes from %s, so its engines don't fit into %s as a whole. Use a snapshot that this server took. KV secrets, transit keys and CAs also come back without --whole."
              .formatted(then, now));
    }
    if (!source.folder().equals(present.namespace(namespace).folder())) {
      throw new ExplainedException(
          "The namespace '%s' was deleted and created again since the snapshot, so its engines can't come back."
              .formatted(namespace));
    }
  }

  /** Writes the present data without the pause. */
  public void writeBackup(OpenSnapshot paused, OutputStream out) throws IOException {
    ChangedEntries changes = new ChangedEntries(paused);
    changes.replace(QUOTAS, quotas::writeTo);
    new RewrittenArchive(paused, paused, changes).writeTo(out);
  }

  /**
   * Writes the present data with the mounts and without the pause, and checks what it wrote.
   *
   * @param written reads what {@code out} has received
   */
  public void writeMerged(OpenSnapshot paused, OutputStream out, SealedSnapshot.Archive written)
      throws IOException {
    List<Mount> remains = MountConflicts.findRemains(paused, namespace, mounts);
    ChangedEntries changes = new ChangedEntries(paused);
    MountTables tables = new MountTables(paused, source.folder());
    List<Mount> all = tables.mounts();
    all.removeAll(remains);
    all.addAll(mounts);
    new MountTableWriter(tables, changes).write(all, tables.haveVaultsForm());
    remains.forEach(old -> changes.remove(source.folderOf(old)));
    for (Mount mount : mounts) {
      changes.replace(source.folderOf(mount), to -> copy(older, source.folderOf(mount), to));
    }
    changes.replace(LIMITS, limits::writeTo);
    new RewrittenArchive(paused, paused, changes).writeTo(out);
    check(paused, remains, all, written);
  }

  private static void copy(OpenSnapshot from, String folder, OutputStream to) throws IOException {
    try (EntryReader reader = new EntryReader(from.archive().open())) {
      while (reader.next(folder)) {
        RewrittenArchive.writeEntry(to, reader.entry());
      }
    }
  }

  /** Vault accepts any entries, also those with which it can never start again. */
  private void check(
      OpenSnapshot paused,
      List<Mount> remains,
      List<Mount> expected,
      SealedSnapshot.Archive written)
      throws IOException {
    Predicate<String> others =
        inFoldersOf(mounts)
            .or(key -> key.startsWith(LIMITS))
            .or(key -> key.startsWith(source.folder() + "core/") && TABLES.matcher(key).matches())
            .negate();
    String hashOfOthers = hash(paused.archive(), others.and(inFoldersOf(remains).negate()));
    try (OpenSnapshot merged = new SealedSnapshot(written).unsealWith(paused)) {
      List<Mount> found = new MountTables(merged, source.folder()).mounts();
      if (found.size() != expected.size()
          || !found.containsAll(expected)
          || !hash(written, inFoldersOf(mounts)).equals(hashOfMounts)
          || !hash(written, others).equals(hashOfOthers)) {
        throw new ExplainedException(
            "The merged snapshot has other data than it should, so it wasn't sent. Please report this bug.");
      }
    }
  }

  private Predicate<String> inFoldersOf(List<Mount> owners) {
    List<String> folders = owners.stream().map(source::folderOf).toList();
    return key -> folders.stream().anyMatch(key::startsWith);
  }

  private static String hash(SealedSnapshot.Archive archive, Predicate<String> keys)
      throws IOException {
    MessageDigest digest = Sha256.newDigest();
    try (EntryReader reader = new EntryReader(archive.open())) {
      while (reader.next("")) {
        if (keys.test(reader.key())) {
          digest.update(reader.entry());
        }
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
