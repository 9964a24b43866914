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
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/** Reads two snapshots side by side, and classifies each record that differs. */
final class Comparison {
  static final String SECRET_IDS = "secret IDs";
  private static final String QUOTAS = "sys/quotas/";

  private final Side before;
  private final Side after;
  private final Scope scope;
  private final Map<String, Long> noise = new TreeMap<>();
  private final ChangedItems items;
  private final Map<String, Long> lockedNamespaces = new HashMap<>();
  private final List<String> coreRecords = new ArrayList<>();
  private long newTokens;
  private long newSecretIds;
  private boolean rekeyed;
  private boolean paused;

  Comparison(Side before, Side after, Scope scope) {
    this.before = before;
    this.after = after;
    this.scope = scope;
    this.items = new ChangedItems(before, after, this::countNoise);
  }

  void run() throws IOException {
    before.advance();
    after.advance();
    while (before.hasRecord() || after.hasRecord()) {
      boolean equal =
          before.hasRecord()
              && after.hasRecord()
              && Arrays.equals(before.reader.entry(), after.reader.entry());
      int order = equal ? 0 : before.compareKey(after);
      Side side = order <= 0 ? before : after;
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
  private void compare(Side side, boolean inBoth) throws IOException {
    RecordName name = side.name();
    Form form = name.type().form();
    Side other = side.equals(before) ? after : before;
    if (side.equals(after)) {
      newTokens += name.isToken() ? 1 : 0;
      newSecretIds += form == Form.SECRET_ID ? 1 : 0;
    }
    // sys/quotas/config sorts before the quotas, so a pause is detected before they are compared.
    if (name.key().equals(QUOTAS + "config")) {
      paused = isPaused(side) || (inBoth && isPaused(other));
    }
    if (paused && name.key().startsWith(QUOTAS)) {
      countNoise("rate limit quotas");
    } else if (form == Form.NOISE) {
      countNoise(name.type().path());
    } else if (side.equals(before) && isMovedToBackup(name)) {
      countNoise(ItemTable.BOOKKEEPING);
    } else if (form == Form.LOCKED || (inBoth && after.name().type().form() == Form.LOCKED)) {
      lockedNamespaces.merge(name.namespace(), 1L, Long::sum);
    } else if (side.names.hasUserMount(name.folder())
        && !other.names.hasUserMount(name.folder())
        && (scope.contains(name.mountPath()) || !scope.touches(name.mountPath()))) {
      // Only one snapshot has this mount, which is reported as a single change. So only count its
      // records, without decrypting or keeping them.
      items.mountEntries.merge(name.folder(), form.isEntry() ? 1L : 0L, Long::sum);
    } else if (inBoth && Arrays.equals(before.content(), after.content())) {
      countNoise(ChangedItems.REWRITES);
    } else {
      compareContent(name, side, inBoth);
    }
  }

  /**
   * Returns whether the record is a PKI engine's CA bundle from before Vault 1.11 that tidy has
   * renamed to {@code ca_bundle.bak}. That storage key sorts right after the old one, so it is the
   * second snapshot's current record.
   */
  private boolean isMovedToBackup(RecordName name) {
    return name.name().equals("config/ca_bundle")
        && after.hasRecord()
        && after.reader.key().equals(name.key() + ".bak")
        && after.name().type().form() == Form.NOISE;
  }

  private static boolean isPaused(Side side) throws IOException {
    return Json.object(new String(side.content(), UTF_8)).filter(ClientPause::isIn).isPresent();
  }

  private void compareContent(RecordName name, Side side, boolean inBoth) throws IOException {
    boolean added = side.equals(after);
    switch (name.type().form()) {
      case SEAL -> rekeyed = true;
      case CORE -> coreRecords.add(name.namespace() + name.name());
      case SECRET_ID_ACCESSOR -> countNoise(SECRET_IDS);
      case SECRET_ID -> {
        if (inBoth || !items.addSecretId(name, side)) {
          countNoise(SECRET_IDS);
        }
      }
      case KV_VERSION -> items.addVersion(name, added, inBoth);
      case ENGINE_KEY -> {
        if (added) {
          countNoise(ItemTable.BOOKKEEPING);
        } else {
          RecordName unknown = name.asUnknown();
          items.add(before.parts(unknown), inBoth ? after.parts(unknown) : List.of());
        }
      }
      default ->
          items.add(
              added ? List.of() : before.parts(name),
              added || inBoth ? after.parts(after.name()) : List.of());
    }
  }

  /**
   * Returns the term (version number) of the newest barrier encryption key. It is in the first four
   * bytes of the cluster's encrypted copy of its root key.
   */
  private static int newestTerm(Side side) {
    Map<String, byte[]> core = side.snapshot.entries();
    byte[] copy = core.getOrDefault("core/root-key", core.get("core/master"));
    return copy != null && Keyring.isEncrypted(copy) ? ByteBuffer.wrap(copy).getInt() : 0;
  }

  private void countNoise(String kind) {
    noise.merge(kind, 1L, Long::sum);
  }

  SnapshotDiff result(List<ChangedItem> expired) throws IOException {
    List<ChangedItem> changes = new ArrayList<>(expired);
    long outside = items.describe(scope, changes::add);
    for (Map.Entry<String, Long> locked : lockedNamespaces.entrySet()) {
      if (scope.touches(locked.getKey())) {
        Change change =
            new Change(
                Change.Kind.CHANGED,
                scope.shorten(locked.getKey()),
                Change.Subject.LOCKED_NAMESPACE,
                List.of(),
                Optional.of(locked.getValue()),
                Optional.empty(),
                false,
                Optional.empty());
        changes.add(
            ChangedItem.of(change, new RecordName(ItemTable.UNKNOWN, "", locked.getKey(), "", "")));
      } else {
        outside++;
      }
    }
    UnreadableItems unreadable =
        new UnreadableItems(before.snapshot, List.of(KnownDamage.behind(after.snapshot)));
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
        noise,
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
    KnownDamage earlier = KnownDamage.behind(before.snapshot);
    UnreadableItems byLaterPaths = new UnreadableItems(after.snapshot, List.of(earlier));
    changes.removeIf(item ->
        !item.change().isMount()
            && item.source().type().form() != Form.TUNING
            && item.paths().stream()
                .anyMatch(path -> unreadable.covers(path) || byLaterPaths.covers(path)));
    // Also drop the unexplained KV version records in mounts with damage. They may belong to a
    // secret whose metadata is damaged, and only the metadata would show that.
    Set<String> mounts =
        Stream.concat(
                earlier.records().stream(), KnownDamage.behind(after.snapshot).records().stream())
            .map(record -> before.names.of(record.key()).folder())
            .collect(Collectors.toSet());
    changes.removeIf(item ->
        item.source().type().form() == Form.KV_VERSION && mounts.contains(item.source().folder()));
  }
}
