package vaultsnapshot.recovery.snapshot.edit;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.MountTables;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Adds lost engines, login methods and records from an older snapshot to a fresh snapshot of the
 * same cluster. After a restore, these are as they were, and all other data as it is now.
 *
 * <p>The fresh snapshot contains the rate limits that pause the clients. So the rate limits come
 * from a third snapshot, which is taken just before the pause. Their configuration stays in the
 * merged snapshot, because it says how to end the pause on standbys.
 */
public final class SnapshotMerge {
  private static final String QUOTAS = "sys/quotas/";
  private static final String LIMITS = QUOTAS + "rate-limit/";
  private static final Pattern TABLES = Pattern.compile(MountTables.ENTRIES);

  private final OpenSnapshot older;

  /** The lost mounts by the paths of their namespaces. */
  private final Map<String, List<Mount>> mounts = new TreeMap<>();

  /** The folders of the lost mounts' entries. */
  private final List<String> folders = new ArrayList<>();

  /** By their keys. */
  private final Map<String, RecordChange> records = new HashMap<>();

  /** The empty and half removed mounts that the lost ones replace. */
  private final List<LostMount> replaced = new ArrayList<>();

  private final Map<String, String> enginePaths;
  private final ByteArrayOutputStream quotas = new ByteArrayOutputStream();
  private final ByteArrayOutputStream limits = new ByteArrayOutputStream();
  private final String hashOfMounts;

  /** Checks that the mounts fit into the cluster. */
  public SnapshotMerge(
      OpenSnapshot beforePause,
      OpenSnapshot older,
      List<LostMount> lost,
      List<RecordChange> changes)
      throws IOException {
    this.older = older;
    for (LostMount each : lost) {
      mounts.computeIfAbsent(each.namespace(), _ -> new ArrayList<>()).add(each.mount());
      folders.add(older.namespace(each.namespace()).folderOf(each.mount()));
    }
    changes.forEach(change -> records.put(change.key(), change));
    requireSameCluster(beforePause, older, inFolders(folders));
    for (Map.Entry<String, List<Mount>> namespace : mounts.entrySet()) {
      if (!older
          .namespace(namespace.getKey())
          .folder()
          .equals(beforePause.namespace(namespace.getKey()).folder())) {
        throw new ExplainedException(
            "The namespace '%s' was deleted and created again since the snapshot, so its engines can't come back."
                .formatted(namespace.getKey()));
      }
      MountConflicts.findRemains(beforePause, namespace.getKey(), namespace.getValue())
          .forEach(mount -> replaced.add(new LostMount(namespace.getKey(), mount)));
    }
    enginePaths = enginePaths(beforePause);
    copy(beforePause, QUOTAS, quotas);
    copy(beforePause, LIMITS, limits);
    hashOfMounts = hash(older.archive(), inFolders(folders));
  }

  /** The entries are copied as they are stored, so the cluster must have their keys and format. */
  private static void requireSameCluster(
      OpenSnapshot present, OpenSnapshot older, Predicate<String> copied) throws IOException {
    try (EntryReader reader = new EntryReader(older.archive().open())) {
      while (reader.next("")) {
        if (copied.test(reader.key()) || reader.key().startsWith("core/mounts")) {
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
          "The snapshot comes from %s, so its records don't fit into %s. Use a snapshot that this server took. KV secrets, transit keys, CAs and policies also come back without --whole."
              .formatted(then, now));
    }
  }

  /** Returns the empty and half removed mounts that the lost ones replace. */
  public List<LostMount> replaced() {
    return List.copyOf(replaced);
  }

  /** Returns the paths of the mounts in use, by their UUIDs. */
  private static Map<String, String> enginePaths(OpenSnapshot snapshot) throws IOException {
    Map<String, String> paths = new HashMap<>();
    for (String namespace : snapshot.readableNamespaces()) {
      snapshot.namespace(namespace).mounts().stream()
          .filter(mount -> !mount.isHalfRemoved())
          .forEach(mount -> paths.put(mount.uuid(), new LostMount(namespace, mount).fullPath()));
    }
    return paths;
  }

  private static ExplainedException changedSincePlan(String path) {
    return new ExplainedException(
        "%s has changed since you started. Run the command again.".formatted(Printable.line(path)));
  }

  /** Writes the present data without the pause. */
  public void writeBackup(OpenSnapshot paused, OutputStream out) throws IOException {
    ChangedEntries changes = new ChangedEntries(paused);
    changes.replace(QUOTAS, quotas::writeTo);
    new RewrittenArchive(paused, paused, changes).writeTo(out);
  }

  /**
   * Writes the present data with the lost data and without the pause, and checks what it wrote.
   *
   * @param written reads what {@code out} has received
   */
  public void writeMerged(OpenSnapshot paused, OutputStream out, SealedSnapshot.Archive written)
      throws IOException {
    // A password that was rotated since the plan must not be replaced by the one before.
    Optional<RecordChange> changed = findOther(paused, RecordChange::appliesTo);
    Map<String, String> engines = enginePaths(paused);
    changed =
        changed.or(() ->
            records.values().stream()
                .filter(record ->
                    !engines.containsKey(record.engineId())
                        || !Objects.equals(
                            engines.get(record.engineId()), enginePaths.get(record.engineId())))
                .findFirst());
    if (changed.isPresent()) {
      throw changedSincePlan(changed.get().item());
    }
    ChangedEntries changes = new ChangedEntries(paused);
    Map<String, List<Mount>> expected = new HashMap<>();
    List<String> removed = new ArrayList<>();
    for (Map.Entry<String, List<Mount>> lost : mounts.entrySet()) {
      Namespace namespace = paused.namespace(lost.getKey());
      List<Mount> remains = MountConflicts.findRemains(paused, lost.getKey(), lost.getValue());
      for (Mount mount : remains) {
        LostMount present = new LostMount(lost.getKey(), mount);
        if (!replaced.contains(present)) {
          throw changedSincePlan(present.fullPath());
        }
      }
      MountTables tables = new MountTables(paused, namespace.folder());
      List<Mount> all = tables.mounts();
      all.removeAll(remains);
      all.addAll(lost.getValue());
      new MountTableWriter(tables, changes).write(all, tables.haveVaultsForm());
      expected.put(namespace.folder(), all);
      remains.forEach(old -> removed.add(namespace.folderOf(old)));
    }
    removed.forEach(changes::remove);
    folders.forEach(folder -> changes.replace(folder, to -> copy(older, folder, to)));
    for (RecordChange record : records.values()) {
      changes.replace(
          record.key(),
          record.after().map(content -> paused.keyring().encrypt(record.key(), content)));
    }
    changes.replace(LIMITS, limits::writeTo);
    new RewrittenArchive(paused, paused, changes).writeTo(out);
    check(paused, removed, expected, written);
  }

  /**
   * Vault accepts any entries, also those with which it can never start again.
   *
   * @param removed the folders of the empty and half removed mounts that are replaced
   * @param expected all mounts of the changed namespaces, by the folders of these
   */
  private void check(
      OpenSnapshot paused,
      List<String> removed,
      Map<String, List<Mount>> expected,
      SealedSnapshot.Archive written)
      throws IOException {
    Predicate<String> inTables =
        inFolders(expected.keySet().stream().map(folder -> folder + "core/").toList())
            .and(TABLES.asMatchPredicate());

    Predicate<String> others =
        inFolders(folders)
            .or(key -> key.startsWith(LIMITS))
            .or(inTables)
            .or(records::containsKey)
            .negate();
    try (OpenSnapshot merged = new SealedSnapshot(written).unsealWith(paused)) {
      boolean correct =
          hash(written, inFolders(folders)).equals(hashOfMounts)
              && hash(written, others)
                  .equals(hash(paused.archive(), others.and(inFolders(removed).negate())))
              && findOther(merged, RecordChange::isAppliedIn).isEmpty();
      for (Map.Entry<String, List<Mount>> namespace : expected.entrySet()) {
        List<Mount> found = new MountTables(merged, namespace.getKey()).mounts();
        correct &=
            found.size() == namespace.getValue().size() && found.containsAll(namespace.getValue());
      }
      if (!correct) {
        throw new ExplainedException(
            "The merged snapshot has other data than it should, so it wasn't sent. Please report this bug.");
      }
    }
  }

  /** Returns a record that hasn't the expected content in this snapshot. */
  private Optional<RecordChange> findOther(
      OpenSnapshot snapshot, BiPredicate<RecordChange, Optional<byte[]>> expected)
      throws IOException {
    Map<String, byte[]> found = new HashMap<>();
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (!records.isEmpty() && reader.next("")) {
        if (records.containsKey(reader.key())) {
          found.put(reader.key(), snapshot.keyring().decrypt(reader.key(), reader.value()));
        }
      }
    }
    return records.values().stream()
        .filter(record -> !expected.test(record, Optional.ofNullable(found.get(record.key()))))
        .findFirst();
  }

  private static void copy(OpenSnapshot from, String folder, OutputStream to) throws IOException {
    try (EntryReader reader = new EntryReader(from.archive().open())) {
      while (reader.next(folder)) {
        RewrittenArchive.writeEntry(to, reader.entry());
      }
    }
  }

  private static Predicate<String> inFolders(List<String> folders) {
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
