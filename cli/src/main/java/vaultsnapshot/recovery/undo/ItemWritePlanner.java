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
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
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
  private final SnapshotMounts freshMounts;
  private final CaRecords caRecords;

  /** The paths of keys that an earlier undo renamed to NAME-replaced, by mount storage prefix. */
  private final Map<String, Set<String>> replacedKeyPathsByMount = new HashMap<>();

  ItemWritePlanner(SnapshotMounts freshMounts, ThreeStates states) {
    this.freshMounts = freshMounts;
    this.caRecords = new CaRecords(states.before.items(), states.now.items());
  }

  /**
   * Describes the write that reverts an item, and decides whether it needs a pause.
   *
   * @param writesPoliciesInPause whether to write an ACL policy during the pause although the API
   *     could write it, because the run pauses anyway
   */
  PlannedWrite plan(WantedWrite.Item wantedWrite, boolean writesPoliciesInPause)
      throws IOException {
    String path = wantedWrite.item().path().text();
    RecordComparison comparison =
        new RecordComparison(
            wantedWrite.wanted(), wantedWrite.current(), wantedWrite.revertsCredentials());
    if (displacesKey(wantedWrite)) {
      String name = findFreeName(wantedWrite.current().orElseThrow());
      comparison =
          comparison.withCurrentRenamedTo(
              name, new FullPath(path.substring(0, path.lastIndexOf('/') + 1) + name));
    }
    Difference difference = describe(wantedWrite, comparison);

    boolean usesApi =
        canApiWriteExactly(wantedWrite)
            && !(writesPoliciesInPause && isUnexpiredPolicy(wantedWrite));
    PauseContent content =
        usesApi ? PauseContent.NOTHING : pauseContentFor(wantedWrite, path, comparison);
    return new PlannedWrite(
        wantedWrite, difference, content, comparison.referenceChange(wantedWrite.mount()));
  }

  /** Returns what the write changes, with the problems for which it must be refused. */
  private Difference describe(WantedWrite.Item wantedWrite, RecordComparison comparison)
      throws IOException {
    StoredItem item = wantedWrite.wantedOrCurrent();
    Difference difference = comparison.difference();
    if (difference.state() != Difference.State.MISSING) {
      // Drop the notes about what isn't reverted, such as credentials. The merge reports those
      // itself, because only the merge knows which credentials the incident changed.
      difference = difference.withoutOmissions();
    }
    if (item.parsedKey().type().form() == RecordFormat.APP_ROLE
        && comparison.overwritesAnotherItemsRecord(
            freshMounts.snapshot().readRecords(item.records().keySet()))) {
      difference = difference.withProblems(List.of(ItemProblem.ROLE_ID_TAKEN.note()));
    }

    // Refuse to recreate an expired ACL policy. Writing it would fail and block the other access
    // changes. Leaving it out is safe, because a missing policy grants nothing.
    if (wantedWrite.current().isEmpty()
        && Policies.isPolicy(wantedWrite.namespace(), wantedWrite.item().path())
        && !isUnexpiredPolicy(wantedWrite)) {
      difference =
          difference.withProblems(
              List.of(
                  ItemProblem.ERROR.note(
                      "This policy has expired, so it can't be recovered. To read it, run 'vault-snapshot open'.")));
    }
    return difference;
  }

  /** An expired policy is never written in a pause, because only the API write reports expiry. */
  private static boolean isUnexpiredPolicy(WantedWrite.Item wantedWrite) {
    return Policies.isPolicy(wantedWrite.namespace(), wantedWrite.item().path())
        && !wantedWrite.wantedOrCurrent().mainPart().orElseThrow().isExpiredAt(Instant.now());
  }

  private static boolean canApiWriteExactly(WantedWrite.Item wantedWrite) {
    StoredItem item = wantedWrite.wantedOrCurrent();
    if (!ApiComparer.supports(wantedWrite.mount().entry(), item.parsedKey())) {
      return false;
    }
    if (wantedWrite.current().isEmpty()) {
      return true;
    }
    JsonObject currentFields = wantedWrite.current().get().fields();
    JsonObject wantedFields =
        wantedWrite.wanted().map(StoredItem::fields).orElseGet(JsonObject::new);
    return !(item.parsedKey().isTransitKey() && wantedWrite.revertsCredentials())
        && !OneWaySettings.needsPause(item.parsedKey(), wantedFields, currentFields);
  }

  private PauseContent pauseContentFor(
      WantedWrite.Item wantedWrite, String path, RecordComparison comparison) throws IOException {
    NamespacedMount mount = wantedWrite.mount();
    PauseItem pauseItem = PauseItem.of(path, mount, wantedWrite.wantedOrCurrent(), comparison);
    return PauseContent.of(
        pauseItem, caRecords.chainRepairsFor(wantedWrite.wantedOrCurrent(), path, mount.uuid()));
  }

  /**
   * Returns whether reverting a key, such as a transit key, requires renaming the key that now has
   * its name. The current key may have encrypted or signed data, so it is only overwritten if it
   * has the same key material as the old one.
   */
  private static boolean displacesKey(WantedWrite.Item wantedWrite) {
    return wantedWrite.wantedOrCurrent().parsedKey().type().holdsKeyMaterial()
        && wantedWrite.revertsCredentials()
        && wantedWrite.current().isPresent()
        && !CaRecords.haveSameCertificateOrKey(
            wantedWrite.wantedOrCurrent(), wantedWrite.current().get());
  }

  private String findFreeName(StoredItem currentItem) throws IOException {
    String prefix = currentItem.parsedKey().mountStoragePrefix();
    if (!replacedKeyPathsByMount.containsKey(prefix)) {
      Collection<StoredItem> keys =
          StoredItem.find(
                  freshMounts.snapshot(),
                  new StorageKeyParser(freshMounts.snapshot()),
                  List.of(prefix),
                  (path, parsedKey) ->
                      parsedKey.type().holdsKeyMaterial() && path.contains(ReplacedName.SUFFIX))
              .values();
      replacedKeyPathsByMount.put(
          prefix, keys.stream().map(StoredItem::path).collect(Collectors.toSet()));
    }
    Set<String> takenPaths = replacedKeyPathsByMount.getOrDefault(prefix, Set.of());
    String freePath =
        ReplacedName.findFreeName(currentItem.path(), path -> !takenPaths.contains(path));
    return freePath.substring(freePath.lastIndexOf('/') + 1);
  }
}
