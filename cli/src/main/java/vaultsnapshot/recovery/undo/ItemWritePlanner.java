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
import vaultsnapshot.recovery.compare.IrreversibleSettings;
import vaultsnapshot.recovery.compare.RecordComparison;
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.merge.MergeInputs;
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
  private final SnapshotMounts currentMounts;
  private final CaRecords caRecords;

  /** The paths of keys that an earlier undo renamed to NAME-replaced, by mount storage prefix. */
  private final Map<String, Set<String>> renamedKeysByMount = new HashMap<>();

  ItemWritePlanner(SnapshotMounts currentMounts, MergeInputs inputs) {
    this.currentMounts = currentMounts;
    this.caRecords = new CaRecords(inputs.before.items(), inputs.now.items());
  }

  /**
   * Describes the write that reverts an item, and decides whether it needs a pause.
   *
   * @param writesPoliciesInPause whether to write an ACL policy during the pause although the API
   *     could write it, because the run pauses anyway
   */
  RoutedWrite plan(WantedWrite.OrdinaryItem write, boolean writesPoliciesInPause)
      throws IOException {
    String path = write.item().path().text();
    RecordComparison comparison =
        new RecordComparison(write.wanted(), write.current(), write.revertsCredentials());
    if (mustRenameKey(write)) {
      String name = findFreeName(write.current().orElseThrow());
      comparison =
          comparison.withCurrentItemRenamed(
              name, new FullPath(path.substring(0, path.lastIndexOf('/') + 1) + name));
    }
    Difference difference = describeWithProblems(write, comparison);

    boolean usesApi =
        canApiWriteExactly(write) && !(writesPoliciesInPause && isUnexpiredPolicy(write));
    PauseContent content =
        usesApi ? PauseContent.NOTHING : pauseContentFor(write, path, comparison);
    return new RoutedWrite(write, difference, content, comparison.idChanges(write.mount()));
  }

  private Difference describeWithProblems(
      WantedWrite.OrdinaryItem write, RecordComparison comparison) throws IOException {
    StoredItem item = write.wantedOrCurrent();
    Difference difference = comparison.difference();
    if (difference.state() != Difference.State.MISSING) {
      // Drop the notes about what isn't reverted, such as credentials. The merge reports those
      // itself, because only the merge knows which credentials the incident changed.
      difference = difference.withoutOmissions();
    }
    if (item.parsedKey().type().format() == RecordFormat.APP_ROLE
        && comparison.overwritesAnotherItemsRecord(
            currentMounts.snapshot().readRecords(item.contentsByKey().keySet()))) {
      difference = difference.plusProblems(List.of(ItemProblem.ROLE_ID_TAKEN.note()));
    }

    // Refuse to recreate an expired ACL policy. Writing it would fail and block the other access
    // changes. Leaving it out is safe, because a missing policy grants nothing.
    if (write.current().isEmpty()
        && Policies.isPolicy(write.namespace(), write.item().path())
        && !isUnexpiredPolicy(write)) {
      difference =
          difference.plusProblems(
              List.of(
                  ItemProblem.ERROR.note(
                      "This policy has expired, so it can't be recovered. To read it, run 'vault-snapshot open'.")));
    }
    return difference;
  }

  /** An expired policy is never written in a pause, which wouldn't report the expiry. */
  private static boolean isUnexpiredPolicy(WantedWrite.OrdinaryItem write) {
    return Policies.isPolicy(write.namespace(), write.item().path())
        && !write.wantedOrCurrent().mainRecord().orElseThrow().isExpiredAt(Instant.now());
  }

  private static boolean canApiWriteExactly(WantedWrite.OrdinaryItem write) {
    StoredItem item = write.wantedOrCurrent();
    if (!ApiComparer.supports(write.mount().tableEntry(), item.parsedKey())) {
      return false;
    }
    if (write.current().isEmpty()) {
      return true;
    }
    JsonObject currentFields = write.current().get().fields();
    JsonObject wantedFields = write.wanted().map(StoredItem::fields).orElseGet(JsonObject::new);
    return !(item.parsedKey().isTransitKey() && write.revertsCredentials())
        && !IrreversibleSettings.needsPause(item.parsedKey(), wantedFields, currentFields);
  }

  private PauseContent pauseContentFor(
      WantedWrite.OrdinaryItem write, String path, RecordComparison comparison) throws IOException {
    NamespacedMount mount = write.mount();
    PauseItem pauseItem = PauseItem.of(path, mount, write.wantedOrCurrent(), comparison);
    return PauseContent.of(
        pauseItem, caRecords.caChainUpdatesFor(write.wantedOrCurrent(), path, mount.uuid()));
  }

  /**
   * The key that now has the name, such as a transit key, may have encrypted or signed data. So it
   * is only overwritten if it has the same key material as the old one.
   */
  private static boolean mustRenameKey(WantedWrite.OrdinaryItem write) {
    return write.wantedOrCurrent().parsedKey().type().holdsKeyMaterial()
        && write.revertsCredentials()
        && write.current().isPresent()
        && !CaRecords.haveSameKeyMaterial(write.wantedOrCurrent(), write.current().get());
  }

  private String findFreeName(StoredItem currentItem) throws IOException {
    String prefix = currentItem.parsedKey().mountStoragePrefix();
    if (!renamedKeysByMount.containsKey(prefix)) {
      Collection<StoredItem> keys =
          StoredItem.find(
                  currentMounts.snapshot(),
                  new StorageKeyParser(currentMounts.snapshot()),
                  List.of(prefix),
                  (path, parsedKey) ->
                      parsedKey.type().holdsKeyMaterial() && path.contains(MovedAsideNames.SUFFIX))
              .values();
      renamedKeysByMount.put(
          prefix, keys.stream().map(StoredItem::path).collect(Collectors.toSet()));
    }
    Set<String> takenPaths = renamedKeysByMount.getOrDefault(prefix, Set.of());
    String freePath =
        MovedAsideNames.findFreeName(currentItem.path(), path -> !takenPaths.contains(path));
    return freePath.substring(freePath.lastIndexOf('/') + 1);
  }
}
