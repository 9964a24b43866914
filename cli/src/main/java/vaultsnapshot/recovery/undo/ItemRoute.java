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
import vaultsnapshot.recovery.compare.ApiLimits;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.RecordComparison;
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.pause.MergedItem;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.write.api.ApiComparer;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Plans the writes that revert roles, users, keys, CAs and policies. An item is written through the
 * API if that reproduces it exactly, and otherwise as storage records during a pause.
 */
final class ItemRoute {
  private final SnapshotMounts fresh;
  private final CaRecords cas;

  /**
   * A cache of the Vault paths of the keys (such as transit keys) that an earlier undo renamed with
   * the suffix {@code -replaced}, by the storage prefix of their mount.
   */
  private final Map<String, Set<String>> replacedKeys = new HashMap<>();

  ItemRoute(SnapshotMounts fresh, ThreeStates states) {
    this.fresh = fresh;
    this.cas = new CaRecords(states.from.items(), states.now.items());
  }

  /**
   * Describes the write that reverts an item, and decides whether it needs a pause.
   *
   * @param policiesInPause whether to write an ACL policy during the pause although the API could
   *     write it, because the run pauses anyway
   */
  PlannedWrite plan(Revert.Item wanted, boolean policiesInPause) throws IOException {
    StoredItem item = wanted.inEitherState();
    String path = wanted.item().path().text();
    RecordComparison records =
        new RecordComparison(wanted.wanted(), wanted.expected(), wanted.oldCredentials());
    if (displacesKey(wanted)) {
      String name = freeName(wanted.expected().orElseThrow());
      records.keepCurrentAs(
          name, new FullPath(path.substring(0, path.lastIndexOf('/') + 1) + name));
    }
    Difference difference = records.difference();
    if (difference.state() != Difference.State.MISSING) {
      // Drop the notes about what isn't reverted, such as credentials. The merge reports those
      // itself, because only the merge knows which credentials the incident changed.
      difference = difference.withoutLosses();
    }
    if (item.source().type().form() == RecordType.Form.APP_ROLE
        && records.takesFromOthers(fresh.snapshot().getAll(item.records().keySet()))) {
      difference = difference.failing(List.of(Problem.ROLE_ID_TAKEN.note()));
    }

    // Refuse to recreate an expired ACL policy. Writing it would fail and block the other access
    // changes. Leaving it out is safe, because a missing policy grants nothing.
    if (wanted.expected().isEmpty()
        && Policies.isPolicy(wanted.namespace(), wanted.item().path())
        && !isValidPolicy(wanted)) {
      difference =
          difference.failing(
              List.of(
                  Problem.ERROR.note(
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
  private static boolean isValidPolicy(Revert.Item wanted) {
    return Policies.isPolicy(wanted.namespace(), wanted.item().path())
        && !wanted.inEitherState().main().orElseThrow().isExpiredAt(Instant.now());
  }

  private static boolean isExactThroughApi(Revert.Item wanted) {
    StoredItem item = wanted.inEitherState();
    if (!ApiComparer.hasFormFor(wanted.mount().entry(), item.source())) {
      return false;
    }
    if (wanted.expected().isEmpty()) {
      return true;
    }
    JsonObject now = wanted.expected().get().fields();
    JsonObject old = wanted.wanted().map(StoredItem::fields).orElseGet(JsonObject::new);
    return !(item.source().isTransitKey() && wanted.oldCredentials())
        && !ApiLimits.needsPause(item.source(), old, now);
  }

  private PauseContent inPause(Revert.Item wanted, String path, RecordComparison records)
      throws IOException {
    NamespacedMount mount = wanted.mount();

    MergedItem merged = MergedItem.of(path, mount, wanted.inEitherState(), records);
    return PauseContent.of(merged, cas.chainsWith(wanted.inEitherState(), path, mount.uuid()));
  }

  /**
   * Returns whether reverting a key, such as a transit key, requires renaming the key that now has
   * its name. The current key may have encrypted or signed data, so it is only overwritten if it
   * has the same key material as the old one.
   */
  private static boolean displacesKey(Revert.Item wanted) {

    return wanted.inEitherState().source().type().isKey()
        && wanted.oldCredentials()
        && wanted.expected().isPresent()
        && !CaRecords.haveSameMaterial(wanted.inEitherState(), wanted.expected().get());
  }

  private String freeName(StoredItem current) throws IOException {
    String folder = current.source().folder();
    if (!replacedKeys.containsKey(folder)) {
      Collection<StoredItem> keys =
          StoredItem.find(
                  fresh.snapshot(),
                  new RecordNames(fresh.snapshot()),
                  List.of(folder),
                  (path, name) -> name.type().isKey() && path.contains(ReplacedName.END))
              .values();
      replacedKeys.put(folder, keys.stream().map(StoredItem::path).collect(Collectors.toSet()));
    }
    Set<String> taken = replacedKeys.getOrDefault(folder, Set.of());
    String free = ReplacedName.of(current.path(), path -> !taken.contains(path));
    return free.substring(free.lastIndexOf('/') + 1);
  }
}
