package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.compare.ItemDependencies;
import vaultsnapshot.recovery.compare.RecordComparison;
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.merge.SuccessorFinder;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PauseItem;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Decides whether the pause writes or refuses an item, given its records in both snapshots. */
final class PauseItemPlanner {
  private final PausePlanner pausePlanner;
  private final RecoveryRequest request;
  private final PlanDraft draft;
  private final Selection selection;
  private final OldAndCurrentItems items;
  private final SuccessorFinder successors;

  /** {@code selection} is the request's, limited to the paths that were routed to this planner. */
  PauseItemPlanner(PausePlanner pausePlanner, Selection selection, OldAndCurrentItems items) {
    this.pausePlanner = pausePlanner;
    this.request = pausePlanner.request;
    this.draft = pausePlanner.draft;
    this.selection = selection;
    this.items = items;
    this.successors = new SuccessorFinder(items.oldItems(), items.currentItems());
  }

  /** Refuses an item. Assigning it to the pause keeps the API planner from writing it instead. */
  static void refuse(PlanDraft draft, String path, Note reason) {
    draft.refuse(path, reason);
    draft.assignToPause(path, PauseContent.NOTHING, /* isWritableByApi= */ false);
  }

  /** Plans to reset settings of which the older snapshot has no record. */
  void planResetToDefaults(StoredItem current, NamespacedMount mount)
      throws IOException, InterruptedException {
    RecordComparison comparison =
        new RecordComparison(
            Optional.empty(), Optional.of(current), /* wantsOldCredentials= */ false);
    addOrRefuse(current, mount, comparison, comparison.difference(), List.of());
  }

  /** Plans an item of the older snapshot. A requested PKI issuer can need others, like its key. */
  void plan(StoredItem item, NamespacedMount mount, boolean isNeededByIssuer)
      throws IOException, InterruptedException {
    Optional<StoredItem> current = successors.findSelfOrSuccessor(item);
    if (isNameInUse(item, current)) {
      refuse(draft, item.path(), ItemProblem.NAME_IN_USE.note());
      return;
    }
    if (current.isPresent() && CaRecords.wasRevokedBetween(item, current.get())) {
      refuse(draft, item.path(), ItemProblem.ISSUER_REVOKED.note());
      return;
    }

    boolean wantsOldCredentials = request.oldCredentialsSelection().selects(item.path());
    RecordComparison comparison =
        new RecordComparison(Optional.of(item), current, wantsOldCredentials);
    Difference difference = comparison.difference();
    if (isNeededByIssuer && item.isSettings()) {
      // An issuer needs these settings only if the engine now has no default issuer or key. Setting
      // one replaces nothing, so it needs no --overwrite.
      difference = Difference.MISSING;
    } else if (replacesUnknownImplicitly(item, difference)) {
      difference = Difference.wontWrite(MergeSkipReason.UNKNOWN_RECORD.note());
    }
    List<RecordChange> caChainUpdates =
        items.caRecords().caChainUpdatesFor(item, item.path(), mount.uuid());
    addOrRefuse(item, mount, comparison, difference, caChainUpdates);
  }

  /** Returns whether a different item now has this item's name, and must not be replaced. */
  private boolean isNameInUse(StoredItem item, Optional<StoredItem> current) {
    Optional<StoredItem> sameNamed = successors.findSameNamed(item);
    if (sameNamed.isEmpty()) {
      return false;
    }
    // A key with other key material may have encrypted or signed data.
    return !sameNamed.equals(current)
        || (item.parsedKey().type().holdsKeyMaterial()
            && !CaRecords.haveSameKeyMaterial(item, sameNamed.get()));
  }

  /**
   * A record of an unknown type, such as an external plugin's, is only overwritten if its exact
   * path is on the command line. This detects a replacement by a prefix or a file of paths.
   */
  private boolean replacesUnknownImplicitly(StoredItem item, Difference difference) {
    boolean isUnknown = item.parsedKey().type().format() == RecordType.RecordFormat.UNKNOWN;
    boolean mayReplace = request.allowsOverwrite() || selection.hasExactPath(item.path());
    return isUnknown
        && difference.state() == State.WOULD_OVERWRITE
        && mayReplace
        && !request.commandLineSelection().hasExactPath(item.path());
  }

  /**
   * Records the decision for an item and assigns it to the pause. Refuses the item if its mount is
   * gone or in another namespace, or if another role now has its role ID.
   *
   * @param relatedChanges changes to other items' records, such as other issuers' CA chains. If
   *     such an item is recovered too, its own change has precedence
   */
  private void addOrRefuse(
      StoredItem item,
      NamespacedMount mount,
      RecordComparison comparison,
      Difference planned,
      List<RecordChange> relatedChanges)
      throws IOException, InterruptedException {
    String path = item.path();
    SnapshotMounts now = pausePlanner.loadCurrentMounts();
    Optional<NamespacedMount> found = now.byUuid(mount.uuid());
    if (found.isEmpty()
        && !MountConflicts.namespaceStillExists(mount, pausePlanner.oldMounts, now)) {
      refuse(draft, path, MergeSkipReason.NAMESPACE_DELETED.note());
      return;
    }
    if (found.isEmpty()) {
      refuse(draft, path, ItemProblem.MOUNT_REPLACED.noteAbout(mount.path()));
      return;
    }
    NamespacedMount currentMount = found.get();
    if (!currentMount.namespace().equals(mount.namespace())) {
      refuse(draft, path, ItemProblem.MOUNT_IN_OTHER_NAMESPACE.note());
      return;
    }
    if (comparison.overwritesAnotherItemsRecord(items.currentRecords())) {
      refuse(draft, path, ItemProblem.ROLE_ID_TAKEN.note());
      return;
    }

    FullPath currentPath = new FullPath(comparison.currentPath().orElse(path));
    Difference difference =
        planned.plusPathsToWrite(List.of(currentMount.pathAfterMove(currentPath, mount)));
    if (difference.state() != State.SAME
        && !currentMount.fullPathText().equals(mount.fullPathText())) {
      Note remark = SideEffect.IN_MOVED_MOUNT.noteAbout(currentMount.path());
      difference = difference.plusRemarks(difference.state(), List.of(remark));
    }

    PauseItem pauseItem = PauseItem.of(path, currentMount, item, comparison);
    IdChanges idChanges = comparison.idChanges(mount);
    if (difference.state() == State.MISSING) {
      // If this is OpenBao's config for an external KMS, its keys were deleted with it.
      idChanges =
          idChanges.plusDependencies(
              ItemDependencies.externalKeysDeletedWith(
                  item.parsedKey(), pausePlanner.oldMounts.snapshot()));
    }
    draft.add(path, difference, selection.hasExactPath(path), idChanges);
    boolean isWritableByApi = pausePlanner.apiSupportsRecord.test(mount, item.parsedKey());
    draft.assignToPause(path, PauseContent.of(pauseItem, relatedChanges), isWritableByApi);
  }
}
