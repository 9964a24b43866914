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
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.write.IdentityRecords;
import vaultsnapshot.recovery.write.IdentityRemarks;

/**
 * Decides for each write of an undo whether it goes through the API or is made during a pause. The
 * decision is based only on snapshots, and sends no requests.
 *
 * @param older the snapshot from before the incident
 * @param fresh the snapshot of the running cluster from which the current state in {@code states}
 *     was read
 */
record UndoRouter(
    SnapshotMounts older, SnapshotMounts fresh, ThreeStates states, UndoSelection selection) {
  /**
   * Describes each write and chooses the API or a pause for it. The result has the same order as
   * {@code wanted}.
   */
  List<PlannedWrite> route(List<Revert> wanted, IdIndexes ids, ApiRoute api)
      throws IOException, InterruptedException {
    MountRoute mounts = new MountRoute(older, fresh, selection, ids);
    ItemRoute items = new ItemRoute(fresh, states);
    IdentityRecords records = new IdentityRecords(older, fresh, wanted, false);
    IdentityRemarks remarks =
        new IdentityRemarks(
            states, new RecordNames(older.snapshot()), new RecordNames(fresh.snapshot()));

    Map<String, IdentityStore> afterwards = identitiesAfter(wanted);

    List<PlannedWrite> writes = new ArrayList<>();
    for (Revert write : wanted) {
      writes.add(
          switch (write) {
            case Revert.WholeMount mount -> mounts.plan(mount);
            case Revert.Move move -> mounts.plan(move);
            case Revert.Item item -> items.plan(item, false);
            case Revert.EntityOrGroup identity -> plan(identity, records, remarks, afterwards);
            case Revert.KvSecret secret -> api.plan(secret);
            case Revert.Settings settings -> ApiRoute.plan(settings);
            case Revert.Quota quota -> ApiRoute.plan(quota);
            case Revert.FollowUp followUp -> ApiRoute.plan(followUp);
          });
    }
    return writes;
  }

  /** Returns the entities and groups after these writes, by their mount's storage prefix. */
  private Map<String, IdentityStore> identitiesAfter(List<Revert> wanted) {
    Map<String, List<IdentityChange>> changes = new HashMap<>();
    for (Revert write : wanted) {
      if (write instanceof Revert.EntityOrGroup identity) {
        changes
            .computeIfAbsent(identity.mount().folder(), _ -> new ArrayList<>())
            .add(identity.asChange(""));
      }
    }
    Map<String, IdentityStore> stores = new HashMap<>();
    changes.forEach((folder, all) -> stores.put(folder, states.now.identitiesIn(folder).with(all)));
    return stores;
  }

  private PlannedWrite plan(
      Revert.EntityOrGroup write,
      IdentityRecords records,
      IdentityRemarks remarks,
      Map<String, IdentityStore> afterwards) {
    IdentityStore store = Objects.requireNonNull(afterwards.get(write.mount().folder()));
    Difference difference =
        remarks
            .of(write)
            .replacing(remarks.ofReplacement(write, store))
            .plus(Difference.State.DIFFERENT, remarks.ofAliasMembers(write))
            .plus(
                Difference.State.MISSING,
                write.expected().isEmpty() ? List.of(SideEffect.ORIGINAL_ID.note()) : List.of())
            .plus(Difference.State.DIFFERENT, regainedSubgroups(write, store))
            .writing(writtenPaths(write));
    return new PlannedWrite(
        write, difference, records.inPause(write), IdentityRecords.referencesOf(List.of(write)));
  }

  /**
   * Returns a note with the subgroups that a group regains, if any. Vault stores these memberships
   * in the subgroups, so the group's fields don't show them.
   */
  private List<Note> regainedSubgroups(Revert.EntityOrGroup write, IdentityStore afterwards) {
    IdentityStore now = states.now.identitiesIn(write.mount().folder());
    return SideEffect.REGAINS_SUBGROUPS.ifAny(
        write.wanted().filter(group -> !group.isEntity()).stream()
            .flatMap(group -> afterwards.groupsGainedSince(now, group).stream())
            .map(Identity::name)
            .sorted()
            .toList());
  }

  /**
   * Returns the identity's path, followed by those of the subgroups that rejoin a recreated group.
   * Vault leaves a deleted group's ID in its subgroups, so they need no write, but an {@code undo}
   * of this run must still select them.
   */
  private List<FullPath> writtenPaths(Revert.EntityOrGroup write) {
    IdentityStore now = states.now.identitiesIn(write.mount().folder());
    Stream<FullPath> subgroups =
        write.wanted().filter(group -> !group.isEntity() && write.expected().isEmpty()).stream()
            .flatMap(group -> now.groupsNaming(group).stream())
            .map(subgroup -> write.mount().path().resolve(subgroup.path()));
    return Stream.concat(Stream.of(write.currentPath()), subgroups.sorted()).toList();
  }

  /**
   * Returns these writes, with those of ACL policies, entities and groups made during the pause
   * instead of through the API. This is for runs that pause anyway, because a pause applies all
   * access changes atomically.
   */
  List<PlannedWrite> withAccessInPause(List<PlannedWrite> writes) throws IOException {
    ItemRoute items = new ItemRoute(fresh, states);
    IdentityRecords records =
        new IdentityRecords(
            older,
            fresh,
            writes.stream()
                .filter(write -> write.inPause().isEmpty())
                .map(PlannedWrite::wanted)
                .toList(),
            true);
    List<PlannedWrite> moved = new ArrayList<>();
    for (PlannedWrite write : writes) {
      moved.add(
          switch (write.wanted()) {
            case Revert.Item item when write.inPause().isEmpty() -> items.plan(item, true);
            case Revert.EntityOrGroup identity when write.inPause().isEmpty() ->
                new PlannedWrite(
                    identity, write.difference(), records.inPause(identity), write.references());
            default -> write;
          });
    }
    return moved;
  }
}
