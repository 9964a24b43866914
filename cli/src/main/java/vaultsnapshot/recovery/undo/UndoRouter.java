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
import vaultsnapshot.recovery.merge.ThreeStates;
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
import vaultsnapshot.recovery.write.IdentityDifferences;
import vaultsnapshot.recovery.write.IdentityRecords;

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
  List<PlannedWrite> route(List<WantedWrite> wanted, IdIndexes ids, ApiWritePlanner api)
      throws IOException, InterruptedException {
    MountWritePlanner mounts = new MountWritePlanner(older, fresh, selection, ids);
    ItemWritePlanner items = new ItemWritePlanner(fresh, states);
    IdentityRecords records = new IdentityRecords(older, fresh, wanted, false);
    IdentityDifferences remarks =
        new IdentityDifferences(
            states, new StorageKeyParser(older.snapshot()), new StorageKeyParser(fresh.snapshot()));

    Map<String, IdentityStore> afterwards = identitiesAfter(wanted);

    List<PlannedWrite> writes = new ArrayList<>();
    for (WantedWrite write : wanted) {
      writes.add(
          switch (write) {
            case WantedWrite.WholeMount mount -> mounts.plan(mount);
            case WantedWrite.Move move -> mounts.plan(move);
            case WantedWrite.Item item -> items.plan(item, false);
            case WantedWrite.EntityOrGroup identity -> plan(identity, records, remarks, afterwards);
            case WantedWrite.KvSecret secret -> api.plan(secret);
            case WantedWrite.Settings settings -> ApiWritePlanner.plan(settings);
            case WantedWrite.Quota quota -> ApiWritePlanner.plan(quota);
            case WantedWrite.FollowUp followUp -> ApiWritePlanner.plan(followUp);
          });
    }
    return writes;
  }

  /** Returns the entities and groups after these writes, by their mount's storage prefix. */
  private Map<String, IdentityStore> identitiesAfter(List<WantedWrite> wanted) {
    Map<String, List<IdentityChange>> changes = new HashMap<>();
    for (WantedWrite write : wanted) {
      if (write instanceof WantedWrite.EntityOrGroup identity) {
        changes
            .computeIfAbsent(identity.mount().storagePrefix(), _ -> new ArrayList<>())
            .add(identity.asChange(""));
      }
    }
    Map<String, IdentityStore> stores = new HashMap<>();
    changes.forEach((prefix, all) -> stores.put(prefix, states.now.identitiesIn(prefix).with(all)));
    return stores;
  }

  private PlannedWrite plan(
      WantedWrite.EntityOrGroup write,
      IdentityRecords records,
      IdentityDifferences remarks,
      Map<String, IdentityStore> afterwards) {
    IdentityStore store = Objects.requireNonNull(afterwards.get(write.mount().storagePrefix()));
    Difference difference =
        remarks
            .of(write)
            .withDiffFromReplacedItem(remarks.ofReplacement(write, store))
            .withRemarks(Difference.State.DIFFERENT, remarks.ofAliasMembers(write))
            .withRemarks(
                Difference.State.MISSING,
                write.current().isEmpty() ? List.of(SideEffect.ORIGINAL_ID.note()) : List.of())
            .withRemarks(Difference.State.DIFFERENT, regainedSubgroups(write, store))
            .withWrittenPaths(writtenPaths(write));
    return new PlannedWrite(
        write, difference, records.inPause(write), IdentityRecords.referencesOf(List.of(write)));
  }

  /**
   * Returns a note with the subgroups that a group regains, if any. Vault stores these memberships
   * in the subgroups, so the group's fields don't show them.
   */
  private List<Note> regainedSubgroups(WantedWrite.EntityOrGroup write, IdentityStore afterwards) {
    IdentityStore now = states.now.identitiesIn(write.mount().storagePrefix());
    return SideEffect.REGAINS_SUBGROUPS.noteIfAny(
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
  private List<FullPath> writtenPaths(WantedWrite.EntityOrGroup write) {
    IdentityStore now = states.now.identitiesIn(write.mount().storagePrefix());
    Stream<FullPath> subgroups =
        write.wanted().filter(group -> !group.isEntity() && write.current().isEmpty()).stream()
            .flatMap(group -> now.groupsReferencing(group).stream())
            .map(subgroup -> write.mount().path().resolve(subgroup.path()));
    return Stream.concat(Stream.of(write.currentPath()), subgroups.sorted()).toList();
  }

  /**
   * Returns these writes, with those of ACL policies, entities and groups made during the pause
   * instead of through the API. This is for runs that pause anyway, because a pause applies all
   * access changes atomically.
   */
  List<PlannedWrite> withAccessInPause(List<PlannedWrite> writes) throws IOException {
    ItemWritePlanner items = new ItemWritePlanner(fresh, states);
    IdentityRecords records =
        new IdentityRecords(
            older,
            fresh,
            writes.stream()
                .filter(write -> write.pauseContent().isEmpty())
                .map(PlannedWrite::wanted)
                .toList(),
            true);
    List<PlannedWrite> moved = new ArrayList<>();
    for (PlannedWrite write : writes) {
      moved.add(
          switch (write.wanted()) {
            case WantedWrite.Item item when write.pauseContent().isEmpty() ->
                items.plan(item, true);
            case WantedWrite.EntityOrGroup identity when write.pauseContent().isEmpty() ->
                new PlannedWrite(
                    identity, write.difference(), records.inPause(identity), write.references());
            default -> write;
          });
    }
    return moved;
  }
}
