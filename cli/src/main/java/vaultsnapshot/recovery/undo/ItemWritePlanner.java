package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.OneWaySettings;
import vaultsnapshot.recovery.compare.RecordComparison;
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PauseItem;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.ApiComparer;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Plans the writes that revert roles, users, keys, CAs and policies. An item is written through the
 * API if that reproduces it exactly, and otherwise as storage records during a pause.
 */
final class ItemWritePlanner {
  private final SnapshotMounts fresh;
  private final CaRecords caRecords;

  /**
   * A cache of the Vault paths of the keys (such as transit keys) that an earlier undo renamed with
   * the suffix {@code -replaced}, by the storage prefix of their mount.
   */
  private final Map<String, Set<String>> replacedKeys = new HashMap<>();

  ItemWritePlanner(SnapshotMounts fresh, ThreeStates states) {
    this.fresh = fresh;
    this.caRecords = new CaRecords(states.before.items(), states.now.items());
  }

  /**
   * Describes the write that reverts an item, and decides whether it needs a pause.
   *
   * @param policiesInPause whether to write an ACL policy during the pause although the API could
   *     write it, because the run pauses anyway
   */
  PlannedWrite plan(WantedWrite.Item wanted, boolean policiesInPause) throws IOException {
    StoredItem item = wanted.wantedOrCurrent();
    String path = wanted.item().path().text();
    RecordComparison records =
        new RecordComparison(wanted.wanted(), wanted.current(), wanted.revertsCredentials());
    if (displacesKey(wanted)) {
      String name = freeName(wanted.current().orElseThrow());
      records =
          records.withCurrentKeptAs(
              name, new FullPath(path.substring(0, path.lastIndexOf('/') + 1) + name));
    }
    Difference difference = records.difference();
    if (difference.state() != Difference.State.MISSING) {
      // Drop the notes about what isn't reverted, such as credentials. The merge reports those
      // itself, because only the merge knows which credentials the incident changed.
      difference = difference.withoutOmissions();
    }
    if (item.parsedKey().type().form() == RecordType.Form.APP_ROLE
        && records.overwritesAnotherItemsRecord(
            fresh.snapshot().readAll(item.records().keySet()))) {
      difference = difference.withProblems(List.of(ItemProblem.ROLE_ID_TAKEN.note()));
    }

    // Refuse to recreate an expired ACL policy. Writing it would fail and block the other access
    // changes. Leaving it out is safe, because a missing policy grants nothing.
    if (wanted.current().isEmpty()
        && Policies.isPolicy(wanted.namespace(), wanted.item().path())
        && !isValidPolicy(wanted)) {
      difference =
          difference.withProblems(
              List.of(
                  ItemProblem.ERROR.note(
                      "This policy has expired, so it can't be recovered. To read it, run 'vault-snapshot open'.")));
    }
    return new PlannedWrite(
        wanted,
        difference,
        isExactThroughApi(wanted) && !(policiesInPause && isValidPolicy(wanted))
            ? PauseContent.NOTHING
            : inPause(wanted, path, records),
        records.references(wanted.mount()));
  }

  /**
   * Returns whether the item is an ACL policy that hasn't expired. An expired policy is never
   * written during a pause: it is left to the API write, which reports the expiry.
   */
  private static boolean isValidPolicy(WantedWrite.Item wanted) {
    return Policies.isPolicy(wanted.namespace(), wanted.item().path())
        && !wanted.wantedOrCurrent().mainPart().orElseThrow().isExpiredAt(Instant.now());
  }

  private static boolean isExactThroughApi(WantedWrite.Item wanted) {
    StoredItem item = wanted.wantedOrCurrent();
    if (!ApiComparer.supports(wanted.mount().entry(), item.parsedKey())) {
      return false;
    }
    if (wanted.current().isEmpty()) {
      return true;
    }
    JsonObject now = wanted.current().get().fields();
    JsonObject old = wanted.wanted().map(StoredItem::fields).orElseGet(JsonObject::new);
    return !(item.parsedKey().isTransitKey() && wanted.revertsCredentials())
        && !OneWaySettings.needsPause(item.parsedKey(), old, now);
  }

  private PauseContent inPause(WantedWrite.Item wanted, String path, RecordComparison records)
      throws IOException {
    NamespacedMount mount = wanted.mount();

    PauseItem merged = PauseItem.of(path, mount, wanted.wantedOrCurrent(), records);
    return PauseContent.of(
        merged, caRecords.chainRepairsFor(wanted.wantedOrCurrent(), path, mount.uuid()));
  }

  /**
   * Returns whether reverting a key, such as a transit key, requires renaming the key that now has
   * its name. The current key may have encrypted or signed data, so it is only overwritten if it
   * has the same key material as the old one.
   */
  private static boolean displacesKey(WantedWrite.Item wanted) {

    return wanted.wantedOrCurrent().parsedKey().type().holdsKeyMaterial()
        && wanted.revertsCredentials()
        && wanted.current().isPresent()
        && !CaRecords.haveSameMaterial(wanted.wantedOrCurrent(), wanted.current().get());
  }

  private String freeName(StoredItem current) throws IOException {
    String prefix = current.parsedKey().mountStoragePrefix();
    if (!replacedKeys.containsKey(prefix)) {
      Collection<StoredItem> keys =
          StoredItem.find(
                  fresh.snapshot(),
                  new StorageKeyParser(fresh.snapshot()),
                  List.of(prefix),
                  (path, parsedKey) ->
                      parsedKey.type().holdsKeyMaterial() && path.contains(ReplacedName.SUFFIX))
              .values();
      replacedKeys.put(prefix, keys.stream().map(StoredItem::path).collect(Collectors.toSet()));
    }
    Set<String> taken = replacedKeys.getOrDefault(prefix, Set.of());
    String free = ReplacedName.of(current.path(), path -> !taken.contains(path));
    return free.substring(free.lastIndexOf('/') + 1);
  }
}
