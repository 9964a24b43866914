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
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/** Reads two snapshots side by side, and classifies each record that differs. */
final class SnapshotComparer {
  static final String SECRET_IDS_CATEGORY = "secret IDs";
  private static final String QUOTAS_PREFIX = "sys/quotas/";

  private final SnapshotCursor before;
  private final SnapshotCursor after;
  private final DiffScope scope;
  private final Map<String, Long> routineChangeCounts = new TreeMap<>();
  private final SecretIdCounts secretIdCounts;
  private final ItemChangeCollector itemCollector;
  private final Map<String, Long> lockedNamespaceCounts = new HashMap<>();
  private final List<String> coreRecordNames = new ArrayList<>();
  private long newTokenCount;
  private long newSecretIdCount;
  private boolean wasRekeyed;
  private boolean wasPaused;

  SnapshotComparer(SnapshotCursor before, SnapshotCursor after, DiffScope scope) {
    this.before = before;
    this.after = after;
    this.scope = scope;
    this.secretIdCounts = new SecretIdCounts(before, after);
    this.itemCollector =
        new ItemChangeCollector(before, after, secretIdCounts, this::countRoutineChange);
  }

  void run() throws IOException {
    before.advance();
    after.advance();
    while (before.hasRecord() || after.hasRecord()) {
      boolean areIdentical =
          before.hasRecord()
              && after.hasRecord()
              && Arrays.equals(before.reader.serializedEntry(), after.reader.serializedEntry());
      int order = areIdentical ? 0 : before.compareKey(after);
      SnapshotCursor side = order <= 0 ? before : after;
      if (areIdentical) {
        before.reader.archive().skipIdenticalEntries(after.reader.archive());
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
  private void compare(SnapshotCursor side, boolean inBoth) throws IOException {
    ParsedStorageKey parsedKey = side.parsedKey();
    RecordFormat form = parsedKey.type().form();
    SnapshotCursor otherSide = side.equals(before) ? after : before;
    if (side.equals(after)) {
      newTokenCount += parsedKey.isToken() ? 1 : 0;
      newSecretIdCount += form == RecordFormat.SECRET_ID ? 1 : 0;
    }
    // sys/quotas/config sorts before the quotas, so a pause is detected before they are compared.
    if (parsedKey.storageKey().equals(QUOTAS_PREFIX + "config")) {
      wasPaused = isPaused(side) || (inBoth && isPaused(otherSide));
    }
    if (wasPaused && parsedKey.storageKey().startsWith(QUOTAS_PREFIX)) {
      countRoutineChange("rate limit quotas");
    } else if (form == RecordFormat.NOISE) {
      countRoutineChange(parsedKey.type().pathTemplate());
    } else if (side.equals(before) && isCaBundleRenamedToBak(parsedKey)) {
      countRoutineChange(ItemTable.BOOKKEEPING_CATEGORY);
    } else if (form == RecordFormat.LOCKED
        || (inBoth && after.parsedKey().type().form() == RecordFormat.LOCKED)) {
      lockedNamespaceCounts.merge(parsedKey.namespace(), 1L, Long::sum);
    } else if (side.keyParser.hasUserMount(parsedKey.mountStoragePrefix())
        && !otherSide.keyParser.hasUserMount(parsedKey.mountStoragePrefix())
        && (scope.contains(parsedKey.mountPath()) || !scope.overlaps(parsedKey.mountPath()))) {
      // Only one snapshot has this mount, which is reported as a single change. So only count its
      // records, without decrypting or keeping them.
      itemCollector.countMountEntry(parsedKey);
    } else if (inBoth && Arrays.equals(before.readContent(), after.readContent())) {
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
  private boolean isCaBundleRenamedToBak(ParsedStorageKey parsedKey) {
    return parsedKey.relativeKey().equals("config/ca_bundle")
        && after.hasRecord()
        && after.reader.key().equals(parsedKey.storageKey() + ".bak")
        && after.parsedKey().type().form() == RecordFormat.NOISE;
  }

  private static boolean isPaused(SnapshotCursor side) throws IOException {
    return Json.parseObject(new String(side.readContent(), UTF_8))
        .filter(ClientPause::showsPause)
        .isPresent();
  }

  private void compareContent(ParsedStorageKey parsedKey, SnapshotCursor side, boolean inBoth)
      throws IOException {
    boolean isAdded = side.equals(after);
    switch (parsedKey.type().form()) {
      case SEAL -> wasRekeyed = true;
      case CORE -> coreRecordNames.add(parsedKey.namespace() + parsedKey.relativeKey());
      case SECRET_ID_ACCESSOR -> countRoutineChange(SECRET_IDS_CATEGORY);
      case SECRET_ID -> {
        if (inBoth || !secretIdCounts.countAndCheckDestroyed(parsedKey, side)) {
          countRoutineChange(SECRET_IDS_CATEGORY);
        }
      }
      case KV_VERSION -> {
        Change.Kind addedOrDeletedKind = isAdded ? Change.Kind.ADDED : Change.Kind.DELETED;
        itemCollector.addVersion(parsedKey, inBoth ? Change.Kind.CHANGED : addedOrDeletedKind);
      }
      case ENGINE_KEY -> {
        if (isAdded) {
          countRoutineChange(ItemTable.BOOKKEEPING_CATEGORY);
        } else {
          ParsedStorageKey keyAsUnknownType = parsedKey.asUnknown();
          itemCollector.add(
              before.readParts(keyAsUnknownType),
              inBoth ? after.readParts(keyAsUnknownType) : List.of());
        }
      }
      default ->
          itemCollector.add(
              isAdded ? List.of() : before.readParts(parsedKey),
              isAdded || inBoth ? after.readParts(after.parsedKey()) : List.of());
    }
  }

  /** The newest barrier key's term (version) is in the first 4 bytes of the encrypted root key. */
  private static int newestTerm(SnapshotCursor side) {
    Map<String, byte[]> coreEntries = side.snapshot.coreEntries();
    byte[] encryptedRootKey =
        coreEntries.getOrDefault("core/root-key", coreEntries.get("core/master"));
    return encryptedRootKey != null && Keyring.isEncrypted(encryptedRootKey)
        ? ByteBuffer.wrap(encryptedRootKey).getInt()
        : 0;
  }

  private void countRoutineChange(String kind) {
    routineChangeCounts.merge(kind, 1L, Long::sum);
  }

  SnapshotDiff buildDiff(List<ChangedItem> expiredSecrets) throws IOException {
    List<ChangedItem> changes = new ArrayList<>(expiredSecrets);
    long outOfScopeCount = itemCollector.emitChanges(scope, changes::add);
    for (Map.Entry<String, Long> lockedNamespace : lockedNamespaceCounts.entrySet()) {
      if (scope.overlaps(lockedNamespace.getKey())) {
        Change change =
            new Change(
                Change.Kind.CHANGED,
                scope.relativize(lockedNamespace.getKey()),
                Change.Subject.LOCKED_NAMESPACE,
                List.of(),
                Optional.of(lockedNamespace.getValue()),
                Optional.empty(),
                false,
                Optional.empty());
        changes.add(
            ChangedItem.of(
                change,
                new ParsedStorageKey(ItemTable.UNKNOWN, "", lockedNamespace.getKey(), "", "")));
      } else {
        outOfScopeCount++;
      }
    }
    UnreadableItems unreadableItems =
        new UnreadableItems(before.snapshot, List.of(KnownDamage.hiddenIn(after.snapshot)));
    removeUnreadable(changes, unreadableItems);
    // Sort by path. If something was deleted and created again, the deletion comes first.
    changes.sort(
        Comparator.comparing(
            ChangedItem::change,
            Comparator.comparing(Change::path)
                .thenComparing(Change::kind, Comparator.reverseOrder())));
    boolean areDifferentClusters = !before.snapshot.clusterId().equals(after.snapshot.clusterId());
    return new SnapshotDiff(
        before.takenAt,
        after.takenAt,
        changes,
        outOfScopeCount,
        newTokenCount,
        newSecretIdCount,
        routineChangeCounts,
        areDifferentClusters,
        wasRekeyed && !areDifferentClusters,
        newestTerm(before) != newestTerm(after) && !areDifferentClusters,
        wasPaused,
        coreRecordNames,
        unreadableItems.all().stream().filter(item -> scope.overlaps(item.path())).toList());
  }

  /** Damaged records are hidden from the comparison, so their items would look added or deleted. */
  private void removeUnreadable(List<ChangedItem> changes, UnreadableItems unreadableItems)
      throws IOException {
    KnownDamage damageBefore = KnownDamage.hiddenIn(before.snapshot);
    UnreadableItems unreadableByLaterPaths =
        new UnreadableItems(after.snapshot, List.of(damageBefore));
    changes.removeIf(item ->
        !item.change().isMount()
            && item.parsedKey().type().form() != RecordFormat.TUNING
            && item.paths().stream()
                .anyMatch(
                    path -> unreadableItems.covers(path) || unreadableByLaterPaths.covers(path)));
    // Also drop the unexplained KV version records in mounts with damage. They may belong to a
    // secret whose metadata is damaged, and only the metadata would show that.
    Set<String> damagedMountPrefixes =
        Stream.concat(
                damageBefore.records().stream(),
                KnownDamage.hiddenIn(after.snapshot).records().stream())
            .map(record -> before.keyParser.parse(record.key()).mountStoragePrefix())
            .collect(Collectors.toSet());
    changes.removeIf(item ->
        item.parsedKey().type().form() == RecordFormat.KV_VERSION
            && damagedMountPrefixes.contains(item.parsedKey().mountStoragePrefix()));
  }
}
