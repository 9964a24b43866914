package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.IdentityComparer;
import vaultsnapshot.recovery.write.IdentityRouter;

/**
 * Decides for each write of an undo whether it goes through the API or is made during a pause. A
 * write needs the pause if its planner returns pause content. Sends no requests.
 *
 * @param oldMounts the mounts before the incident
 * @param currentMounts the mounts of the snapshot from which {@code inputs.now} was read
 */
record UndoRouter(
    SnapshotMounts oldMounts,
    SnapshotMounts currentMounts,
    MergeInputs inputs,
    UndoSelection selection) {
  /** Describes each write, in order, with a route that {@link UndoPlanner} may still change. */
  List<RoutedWrite> proposeRoutes(
      List<WantedWrite> wantedWrites, IdIndexes idIndexes, ApiWritePlanner apiPlanner)
      throws IOException, InterruptedException {
    MountWritePlanner mountPlanner =
        new MountWritePlanner(oldMounts, currentMounts, selection, idIndexes);
    ItemWritePlanner itemPlanner = new ItemWritePlanner(currentMounts, inputs);
    IdentityRouter router =
        new IdentityRouter(oldMounts, currentMounts, wantedWrites, /* writesAllInPause= */ false);
    IdentityComparer comparer =
        new IdentityComparer(
            inputs,
            new StorageKeyParser(oldMounts.snapshot()),
            new StorageKeyParser(currentMounts.snapshot()));

    Map<String, IdentityStore> afterByMount = identitiesAfterWrites(wantedWrites);

    List<RoutedWrite> writes = new ArrayList<>();
    for (WantedWrite write : wantedWrites) {
      writes.add(
          switch (write) {
            case WantedWrite.MountRecovery mount -> mountPlanner.plan(mount);
            case WantedWrite.MountMove move -> mountPlanner.plan(move);
            case WantedWrite.OrdinaryItem item ->
                itemPlanner.plan(item, /* writesPoliciesInPause= */ false);
            case WantedWrite.EntityOrGroup identity ->
                plan(identity, router, comparer, afterByMount);
            case WantedWrite.KvSecret secret -> apiPlanner.plan(secret);
            case WantedWrite.Settings settings -> ApiWritePlanner.plan(settings);
            case WantedWrite.Quota quota -> ApiWritePlanner.plan(quota);
            case WantedWrite.Repair repair -> ApiWritePlanner.plan(repair);
            case WantedWrite.CancelDeletions cancellation -> ApiWritePlanner.plan(cancellation);
          });
    }
    return writes;
  }

  private Map<String, IdentityStore> identitiesAfterWrites(List<WantedWrite> wantedWrites) {
    Map<String, List<IdentityChange>> changes = new HashMap<>();
    for (WantedWrite write : wantedWrites) {
      if (write instanceof WantedWrite.EntityOrGroup identity) {
        changes
            .computeIfAbsent(identity.mountState().storagePrefix(), _ -> new ArrayList<>())
            .add(identity.toIdentityChange(/* shownPath= */ ""));
      }
    }
    Map<String, IdentityStore> storesByPrefix = new HashMap<>();
    changes.forEach((prefix, mountChanges) ->
        storesByPrefix.put(prefix, inputs.now.identitiesIn(prefix).withChanges(mountChanges)));
    return storesByPrefix;
  }

  private RoutedWrite plan(
      WantedWrite.EntityOrGroup write,
      IdentityRouter router,
      IdentityComparer comparer,
      Map<String, IdentityStore> afterByMount) {
    IdentityStore afterRun =
        Objects.requireNonNull(afterByMount.get(write.mountState().storagePrefix()));
    Difference difference =
        comparer
            .describe(write)
            .withDiffFromReplacedItem(comparer.compareWithReplaced(write, afterRun))
            .plusRemarks(Difference.State.DIFFERENT, comparer.externalMemberNotes(write))
            .plusRemarks(
                Difference.State.MISSING,
                write.current().isEmpty() ? List.of(SideEffect.ORIGINAL_ID.note()) : List.of())
            .plusRemarks(Difference.State.DIFFERENT, regainedSubgroupsNotes(write, afterRun))
            .plusPathsToWrite(pathAndRejoiningSubgroups(write));
    return new RoutedWrite(
        write,
        difference,
        router.pauseContentOf(write),
        IdentityRouter.idChangesOf(List.of(write)));
  }

  /** Vault stores these memberships in the subgroups, so the group's fields don't show them. */
  private List<Note> regainedSubgroupsNotes(
      WantedWrite.EntityOrGroup write, IdentityStore afterRun) {
    IdentityStore now = inputs.now.identitiesIn(write.mountState().storagePrefix());
    return SideEffect.REGAINS_SUBGROUPS.noteIfAny(
        write.wanted().filter(group -> !group.isEntity()).stream()
            .flatMap(group -> afterRun.groupsGainedSince(now, group).stream())
            .map(Identity::name)
            .sorted()
            .toList());
  }

  /**
   * Vault leaves a deleted group's ID in its subgroups, so they rejoin the recreated group without
   * a write. They still count as written, because an {@code undo} of this run must select them.
   */
  private List<FullPath> pathAndRejoiningSubgroups(WantedWrite.EntityOrGroup write) {
    IdentityStore now = inputs.now.identitiesIn(write.mountState().storagePrefix());
    Stream<FullPath> subgroups =
        write.wanted().filter(group -> !group.isEntity() && write.current().isEmpty()).stream()
            .flatMap(group -> now.groupsWithMemberOrParent(group).stream())
            .map(subgroup -> write.mountState().path().append(subgroup.namePath()));
    return Stream.concat(Stream.of(write.currentPath()), subgroups.sorted()).toList();
  }

  /** If a run pauses anyway, moves its API writes of policies and identities into the pause. */
  List<RoutedWrite> moveAccessIntoPause(List<RoutedWrite> writes) throws IOException {
    ItemWritePlanner itemPlanner = new ItemWritePlanner(currentMounts, inputs);
    List<WantedWrite> apiWrites =
        writes.stream()
            .filter(write -> write.pauseContent().isEmpty())
            .map(RoutedWrite::wanted)
            .toList();
    IdentityRouter router =
        new IdentityRouter(oldMounts, currentMounts, apiWrites, /* writesAllInPause= */ true);
    List<RoutedWrite> rerouted = new ArrayList<>();
    for (RoutedWrite write : writes) {
      rerouted.add(
          switch (write.wanted()) {
            case WantedWrite.OrdinaryItem item when write.pauseContent().isEmpty() ->
                itemPlanner.plan(item, /* writesPoliciesInPause= */ true);
            case WantedWrite.EntityOrGroup identity when write.pauseContent().isEmpty() ->
                new RoutedWrite(
                    identity,
                    write.difference(),
                    router.pauseContentOf(identity),
                    write.idChanges());
            default -> write;
          });
    }
    return rerouted;
  }
}
