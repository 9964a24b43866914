package vaultsnapshot.recovery.inspect.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.damage.UnreadableItems;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/** Reads two snapshots side by side, and classifies each record that differs. */
final class SnapshotComparer {
  static final String SECRET_IDS = "secret IDs";
  private static final String QUOTAS = "sys/quotas/";

  private final ComparedSnapshot before;
  private final ComparedSnapshot after;
  private final Scope scope;
  private final Map<String, Long> routineChangeCounts = new TreeMap<>();
  private final ItemChangeCollector items;
  private final Map<String, Long> lockedNamespaces = new HashMap<>();
  private final List<String> coreRecords = new ArrayList<>();
  private long newTokens;
  private long newSecretIds;
  private boolean rekeyed;
  private boolean paused;

  SnapshotComparer(ComparedSnapshot before, ComparedSnapshot after, Scope scope) {
    this.before = before;
    this.after = after;
    this.scope = scope;
    this.items = new ItemChangeCollector(before, after, this::countRoutineChange);
  }

  void run() throws IOException {
    before.advance();
    after.advance();
    while (before.hasRecord() || after.hasRecord()) {
      boolean equal =
          before.hasRecord()
              && after.hasRecord()
              && Arrays.equals(before.reader.serializedEntry(), after.reader.serializedEntry());
      int order = equal ? 0 : before.compareKey(after);
      ComparedSnapshot side = order <= 0 ? before : after;
      if (equal) {
        before.reader.archive().skipIdentical(after.reader.archive());
      } else {
        compare(side, order == 0);
      }
      side.advance();
      if (order == 0) {
        after.advance();
      }
    }
  }

  /**
   * Handles a storage record whose stored bytes differ, or that only one snapshot has.
   *
   * @param side the snapshot that has the record; the first snapshot if both do
   */
  private void compare(ComparedSnapshot side, boolean inBoth) throws IOException {
    ParsedStorageKey parsedKey = side.parsedKey();
    Form form = parsedKey.type().form();
    ComparedSnapshot other = side.equals(before) ? after : before;
    if (side.equals(after)) {
      newTokens += parsedKey.isToken() ? 1 : 0;
      newSecretIds += form == Form.SECRET_ID ? 1 : 0;
    }
    // sys/quotas/config sorts before the quotas, so a pause is detected before they are compared.
    if (parsedKey.storageKey().equals(QUOTAS + "config")) {
      paused = isPaused(side) || (inBoth && isPaused(other));
    }
    if (paused && parsedKey.storageKey().startsWith(QUOTAS)) {
      countRoutineChange("rate limit quotas");
    } else if (form == Form.NOISE) {
      countRoutineChange(parsedKey.type().pathTemplate());
    } else if (side.equals(before) && isMovedToBackup(parsedKey)) {
      countRoutineChange(ItemTable.BOOKKEEPING);
    } else if (form == Form.LOCKED || (inBoth && after.parsedKey().type().form() == Form.LOCKED)) {
      lockedNamespaces.merge(parsedKey.namespace(), 1L, Long::sum);
    } else if (side.keyParser.hasUserMount(parsedKey.mountStoragePrefix())
        && !other.keyParser.hasUserMount(parsedKey.mountStoragePrefix())
        && (scope.contains(parsedKey.mountPath()) || !scope.touches(parsedKey.mountPath()))) {
      // Only one snapshot has this mount, which is reported as a single change. So only count its
      // records, without decrypting or keeping them.
      items.countMountEntry(parsedKey);
    } else if (inBoth && Arrays.equals(before.content(), after.content())) {
      countRoutineChange(ItemChangeCollector.UNCHANGED_REWRITES);
    } else {
      compareContent(parsedKey, side, inBoth);
    }
  }

  /**
   * Returns whether the record is a PKI engine's CA bundle from before Vault 1.11 that tidy has
   * renamed to {@code ca_bundle.bak}. That storage key sorts right after the old one, so it is the
   * second snapshot's current record.
   */
  private boolean isMovedToBackup(ParsedStorageKey parsedKey) {
    return parsedKey.relativeKey().equals("config/ca_bundle")
        && after.hasRecord()
        && after.reader.key().equals(parsedKey.storageKey() + ".bak")
        && after.parsedKey().type().form() == Form.NOISE;
  }

  private static boolean isPaused(ComparedSnapshot side) throws IOException {
    return Json.parseObject(new String(side.content(), UTF_8))
        .filter(ClientPause::showsPause)
        .isPresent();
  }

  private void compareContent(ParsedStorageKey parsedKey, ComparedSnapshot side, boolean inBoth)
      throws IOException {
    boolean added = side.equals(after);
    switch (parsedKey.type().form()) {
      case SEAL -> rekeyed = true;
      case CORE -> coreRecords.add(parsedKey.namespace() + parsedKey.relativeKey());
      case SECRET_ID_ACCESSOR -> countRoutineChange(SECRET_IDS);
      case SECRET_ID -> {
        if (inBoth || !items.countSecretIdAndTestDestroyed(parsedKey, side)) {
          countRoutineChange(SECRET_IDS);
        }
      }
      case KV_VERSION -> {
        Change.Kind inOneSnapshot = added ? Change.Kind.ADDED : Change.Kind.DELETED;
        items.addVersion(parsedKey, inBoth ? Change.Kind.CHANGED : inOneSnapshot);
      }
      case ENGINE_KEY -> {
        if (added) {
          countRoutineChange(ItemTable.BOOKKEEPING);
        } else {
          ParsedStorageKey unknown = parsedKey.asUnknown();
          items.add(before.parts(unknown), inBoth ? after.parts(unknown) : List.of());
        }
      }
      default ->
          items.add(
              added ? List.of() : before.parts(parsedKey),
              added || inBoth ? after.parts(after.parsedKey()) : List.of());
    }
  }

  /**
   * Returns the term (version number) of the newest barrier encryption key. It is in the first four
   * bytes of the cluster's encrypted copy of its root key.
   */
  private static int newestTerm(ComparedSnapshot side) {
    Map<String, byte[]> core = side.snapshot.coreEntries();
    byte[] copy = core.getOrDefault("core/root-key", core.get("core/master"));
    return copy != null && Keyring.isEncrypted(copy) ? ByteBuffer.wrap(copy).getInt() : 0;
  }

  private void countRoutineChange(String kind) {
    routineChangeCounts.merge(kind, 1L, Long::sum);
  }

  SnapshotDiff result(List<ChangedItem> expired) throws IOException {
    List<ChangedItem> changes = new ArrayList<>(expired);
    long outside = items.emitChanges(scope, changes::add);
    for (Map.Entry<String, Long> locked : lockedNamespaces.entrySet()) {
      if (scope.touches(locked.getKey())) {
        Change change =
            new Change(
                Change.Kind.CHANGED,
                scope.relativize(locked.getKey()),
                Change.Subject.LOCKED_NAMESPACE,
                List.of(),
                Optional.of(locked.getValue()),
                Optional.empty(),
                false,
                Optional.empty());
        changes.add(
            ChangedItem.of(
                change, new ParsedStorageKey(ItemTable.UNKNOWN, "", locked.getKey(), "", "")));
      } else {
        outside++;
      }
    }
    UnreadableItems unreadable =
        new UnreadableItems(before.snapshot, List.of(KnownDamage.hiddenBy(after.snapshot)));
    removeUnreadable(changes, unreadable);
    // Sort by path. If something was deleted and created again, the deletion comes first.
    changes.sort(
        Comparator.comparing(
            ChangedItem::change,
            Comparator.comparing(Change::path)
                .thenComparing(Change::kind, Comparator.reverseOrder())));
    boolean otherCluster = !before.snapshot.clusterId().equals(after.snapshot.clusterId());
    return new SnapshotDiff(
        before.takenAt,
        after.takenAt,
        changes,
        outside,
        newTokens,
        newSecretIds,
        routineChangeCounts,
        otherCluster,
        rekeyed && !otherCluster,
        newestTerm(before) != newestTerm(after) && !otherCluster,
        paused,
        coreRecords,
        unreadable.all().stream().filter(item -> scope.touches(item.path())).toList());
  }

  /**
   * Drops the changes of items with damaged storage records. Those records are hidden from the
   * comparison, so their items would wrongly look added or deleted.
   */
  private void removeUnreadable(List<ChangedItem> changes, UnreadableItems unreadable)
      throws IOException {
    KnownDamage earlier = KnownDamage.hiddenBy(before.snapshot);
    UnreadableItems byLaterPaths = new UnreadableItems(after.snapshot, List.of(earlier));
    changes.removeIf(item ->
        !item.change().isMount()
            && item.parsedKey().type().form() != Form.TUNING
            && item.paths().stream()
                .anyMatch(path -> unreadable.covers(path) || byLaterPaths.covers(path)));
    // Also drop the unexplained KV version records in mounts with damage. They may belong to a
    // secret whose metadata is damaged, and only the metadata would show that.
    Set<String> mounts =
        Stream.concat(
                earlier.records().stream(), KnownDamage.hiddenBy(after.snapshot).records().stream())
            .map(record -> before.keyParser.parse(record.key()).mountStoragePrefix())
            .collect(Collectors.toSet());
    changes.removeIf(item ->
        item.parsedKey().type().form() == Form.KV_VERSION
            && mounts.contains(item.parsedKey().mountStoragePrefix()));
  }
}
