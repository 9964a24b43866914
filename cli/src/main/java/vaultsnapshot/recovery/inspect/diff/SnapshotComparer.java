package vaultsnapshot.recovery.inspect.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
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
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.snapshot.damage.DamagedItems;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/** Classifies each record that differs in two snapshots. Call {@link #run}, then build the diff. */
final class SnapshotComparer {
  static final String SECRET_IDS_CATEGORY = "secret IDs";
  private static final String QUOTAS_PREFIX = "sys/quotas/";

  private final DiffSide first;
  private final DiffSide second;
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

  SnapshotComparer(DiffSide first, DiffSide second, DiffScope scope) {
    this.first = first;
    this.second = second;
    this.scope = scope;
    this.secretIdCounts = new SecretIdCounts(first, second);
    this.itemCollector =
        new ItemChangeCollector(first, second, secretIdCounts, this::countRoutineChange);
  }

  void run() throws IOException {
    first.advance();
    second.advance();
    while (first.hasRecord() || second.hasRecord()) {
      boolean areIdentical =
          first.hasRecord()
              && second.hasRecord()
              && Arrays.equals(first.reader.serializedEntry(), second.reader.serializedEntry());
      int order = areIdentical ? 0 : first.compareKey(second);
      DiffSide side = order <= 0 ? first : second;
      if (areIdentical) {
        first.reader.cursor().skipIdenticalEntries(second.reader.cursor());
      } else {
        Kind addedOrDeleted = order > 0 ? Kind.ADDED : Kind.DELETED;
        compare(side, order == 0 ? Kind.CHANGED : addedOrDeleted);
      }
      side.advance();
      if (order == 0) {
        second.advance();
      }
    }
  }

  /**
   * Classifies a record that differs. The first matching rule wins, and those that need no
   * decryption come first.
   *
   * @param side the snapshot that has the record; the first snapshot if both do
   */
  private void compare(DiffSide side, Kind kind) throws IOException {
    ParsedStorageKey parsedKey = side.parsedKey();
    RecordFormat format = parsedKey.type().format();
    boolean inBoth = kind == Kind.CHANGED;
    if (kind == Kind.ADDED) {
      newTokenCount += parsedKey.isToken() ? 1 : 0;
      newSecretIdCount += format == RecordFormat.SECRET_ID ? 1 : 0;
    }
    // sys/quotas/config sorts before the quotas, so it usually reveals a pause before they are
    // compared. If somebody has overwritten it, each quota shows that it belongs to a pause.
    if (parsedKey.storageKey().equals(QUOTAS_PREFIX + "config") || parsedKey.isQuota()) {
      wasPaused |= isPaused(side) || (inBoth && isPaused(second));
    }

    if (wasPaused && parsedKey.storageKey().startsWith(QUOTAS_PREFIX)) {
      countRoutineChange("rate limit quotas");
    } else if (format == RecordFormat.ROUTINE) {
      countRoutineChange(parsedKey.type().pathTemplate()); // For this format, it is the category.
    } else if (kind != Kind.ADDED && isCaBundleRenamedToBak(parsedKey)) {
      countRoutineChange(ItemTable.BOOKKEEPING_CATEGORY);
    } else if (format == RecordFormat.UNDECRYPTABLE
        || (inBoth && second.parsedKey().type().format() == RecordFormat.UNDECRYPTABLE)) {
      lockedNamespaceCounts.merge(parsedKey.namespace(), 1L, Long::sum);
    } else if (isListedAsWholeMount(parsedKey, side)) {
      itemCollector.countItemOfMount(parsedKey);
    } else if (inBoth && Arrays.equals(first.readPlaintext(), second.readPlaintext())) {
      countRoutineChange(ItemChangeCollector.SAME_VALUE_CATEGORY);
    } else {
      compareContent(parsedKey, kind);
    }
  }

  /** An added or deleted mount is one change, in the scope or not, unless the scope splits it. */
  private boolean isListedAsWholeMount(ParsedStorageKey parsedKey, DiffSide side) {
    DiffSide otherSide = side.equals(first) ? second : first;
    return side.keyParser.isUserMountPrefix(parsedKey.mountStoragePrefix())
        && !otherSide.keyParser.isUserMountPrefix(parsedKey.mountStoragePrefix())
        && (scope.contains(parsedKey.mountPath()) || !scope.overlaps(parsedKey.mountPath()));
  }

  /**
   * Detects that tidy has renamed a PKI engine's CA bundle from before Vault 1.11. The new key
   * sorts right after the old one, so it is the second snapshot's current record.
   */
  private boolean isCaBundleRenamedToBak(ParsedStorageKey parsedKey) {
    return parsedKey.relativeKey().equals("config/ca_bundle")
        && second.hasRecord()
        && second.reader.key().equals(parsedKey.storageKey() + ".bak")
        && second.parsedKey().type().format() == RecordFormat.ROUTINE;
  }

  private static boolean isPaused(DiffSide side) throws IOException {
    JsonObject stored = Json.parseObject(new String(side.readPlaintext(), UTF_8)).orElse(Json.of());
    return ClientPause.hasPauseExemption(stored) || Quotas.isParked(stored);
  }

  private void compareContent(ParsedStorageKey parsedKey, Kind kind) throws IOException {
    switch (parsedKey.type().format()) {
      case SEAL -> wasRekeyed = true;
      case CORE -> coreRecordNames.add(parsedKey.namespace() + parsedKey.relativeKey());
      case SECRET_ID_ACCESSOR -> countRoutineChange(SECRET_IDS_CATEGORY);
      case SECRET_ID -> {
        boolean wasDestroyed = kind == Kind.DELETED && secretIdCounts.wasDestroyed(parsedKey);
        if (kind != Kind.CHANGED) {
          secretIdCounts.countUnlessRoutine(parsedKey, wasDestroyed);
        }
        if (!wasDestroyed) {
          countRoutineChange(SECRET_IDS_CATEGORY);
        }
      }
      case KV_VERSION -> itemCollector.addKvVersion(parsedKey, kind);
      case SALT_OR_KEY -> {
        // A mount creates its salt or internal key once, so only a later change is listed.
        if (kind == Kind.ADDED) {
          countRoutineChange(ItemTable.BOOKKEEPING_CATEGORY);
        } else {
          ParsedStorageKey unknownKey = parsedKey.withUnknownType();
          itemCollector.add(
              first.readItemRecords(unknownKey),
              kind == Kind.CHANGED ? second.readItemRecords(unknownKey) : List.of());
        }
      }
      default ->
          itemCollector.add(
              kind == Kind.ADDED ? List.of() : first.readItemRecords(parsedKey),
              kind == Kind.DELETED ? List.of() : second.readItemRecords(second.parsedKey()));
    }
  }

  /** The newest barrier key's term (version) is in the first 4 bytes of the encrypted root key. */
  private static int newestTerm(DiffSide side) {
    Map<String, byte[]> coreEntries = side.snapshot.rawCoreEntries();
    byte[] encryptedRootKey =
        coreEntries.getOrDefault("core/root-key", coreEntries.get("core/master"));
    return encryptedRootKey != null && Keyring.looksEncrypted(encryptedRootKey)
        ? ByteBuffer.wrap(encryptedRootKey).getInt()
        : 0;
  }

  private void countRoutineChange(String category) {
    routineChangeCounts.merge(category, 1L, Long::sum);
  }

  SnapshotDiff buildDiff(List<ChangedItem> expiredSecrets) throws IOException {
    List<ChangedItem> changes = new ArrayList<>(expiredSecrets);
    long outOfScopeCount = itemCollector.emitAndCountOutOfScope(scope, changes::add);
    for (Map.Entry<String, Long> lockedNamespace : lockedNamespaceCounts.entrySet()) {
      if (scope.overlaps(lockedNamespace.getKey())) {
        Change change =
            new Change(
                Kind.CHANGED,
                scope.relativize(lockedNamespace.getKey()),
                Change.Subject.LOCKED_NAMESPACE,
                List.of(),
                /* entries= */ Optional.of(lockedNamespace.getValue()),
                /* secretIds= */ Optional.empty(),
                /* createdAgain= */ false,
                /* at= */ Optional.empty());
        ParsedStorageKey pathOnly =
            new ParsedStorageKey(ItemTable.UNKNOWN, "", lockedNamespace.getKey(), "", "");
        changes.add(ChangedItem.of(change, pathOnly));
      } else {
        outOfScopeCount++;
      }
    }
    DamagedItems damagedItems =
        new DamagedItems(first.snapshot, List.of(DamagedRecords.knownIn(second.snapshot)));
    removeDamaged(changes, damagedItems);
    // Sort by path. If something was deleted and created again, the deletion comes first.
    changes.sort(
        Comparator.comparing(
            ChangedItem::change,
            Comparator.comparing(Change::path)
                .thenComparing(Change::kind, Comparator.reverseOrder())));
    boolean areDifferentClusters = !first.snapshot.clusterId().equals(second.snapshot.clusterId());
    return new SnapshotDiff(
        first.takenAt,
        second.takenAt,
        changes,
        outOfScopeCount,
        newTokenCount,
        newSecretIdCount,
        routineChangeCounts,
        areDifferentClusters,
        wasRekeyed && !areDifferentClusters,
        newestTerm(first) != newestTerm(second) && !areDifferentClusters,
        wasPaused,
        coreRecordNames,
        damagedItems.all().stream().filter(item -> scope.overlaps(item.path())).toList());
  }

  /** Damaged records are hidden from the comparison, so their items would look added or deleted. */
  private void removeDamaged(List<ChangedItem> changes, DamagedItems damagedItems)
      throws IOException {
    // Both sets hold both snapshots' damage, by the first's paths and by the second's, as a mount
    // may have moved. A mount and its tuning are in the mount table, so damage under its path
    // doesn't affect them.
    DamagedRecords damageInFirst = DamagedRecords.knownIn(first.snapshot);
    DamagedItems damagedInSecondPaths = new DamagedItems(second.snapshot, List.of(damageInFirst));
    changes.removeIf(item ->
        !item.change().isMount()
            && item.parsedKey().type().format() != RecordFormat.TUNING
            && item.fullPaths().stream()
                .anyMatch(path -> damagedItems.covers(path) || damagedInSecondPaths.covers(path)));
    // Also drop the unexplained KV version records in mounts with damage. They may belong to a
    // secret whose metadata is damaged, and only the metadata would show that.
    Set<String> damagedMountPrefixes =
        Stream.concat(
                damageInFirst.records().stream(),
                DamagedRecords.knownIn(second.snapshot).records().stream())
            .map(record -> first.keyParser.parse(record.storageKey()).mountStoragePrefix())
            .collect(Collectors.toSet());
    changes.removeIf(item ->
        item.parsedKey().type().format() == RecordFormat.KV_VERSION
            && damagedMountPrefixes.contains(item.parsedKey().mountStoragePrefix()));
  }
}
