package vaultsnapshot.recovery.recover.identity;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.Mark;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.identity.IdentityPlanner.Outcome;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.IdentityDifferences;
import vaultsnapshot.recovery.write.IdentityRecords;

/** Describes what one merge changes in the running cluster to recover an entity or group. */
record IdentityWriteDescriber(FullPath mount, IdentityDifferences differences, Outcome merge) {
  /**
   * Returns the difference for the plan entry of an entity or group.
   *
   * @param original the entity or group as the snapshot has it
   * @param writes the write of that entity or group, and the removals of the identities that it
   *     replaces
   * @param state the state of the result, unless nothing changes
   */
  Difference describe(Identity original, List<WantedWrite.EntityOrGroup> writes, State state) {
    boolean keepsIds = merge.options().keepsOriginalIds();
    Difference difference = Difference.SAME;
    for (WantedWrite.EntityOrGroup write : writes) {
      difference =
          keepsIds
              ? withPauseWrite(difference, write, state)
              : withApiWrite(difference, write, state);
    }

    List<Identity> gainedGroups = groupsGainedBy(original);
    SideEffect gain = original.isEntity() ? SideEffect.JOINS_GROUPS : SideEffect.REGAINS_SUBGROUPS;
    List<Note> gainNotes =
        gain.noteIfAny(gainedGroups.stream().map(Identity::name).sorted().toList());
    difference =
        difference
            .withRemarks(state, gainNotes)
            .withLiveValuesHashed(gainNotes)
            .withWrittenPaths(writtenPaths(writes, gainedGroups));

    if (merge.replacesNamesakeOf(original)) {
      return difference.asRecreated();
    }
    boolean getsNewId = !keepsIds && writes.stream().anyMatch(IdentityRecords::needsPause);
    return getsNewId ? difference.withMark(Mark.NEW_ID) : difference;
  }

  /** Adds a write that keeps the original IDs, and that can delete an identity in the way. */
  private Difference withPauseWrite(
      Difference difference, WantedWrite.EntityOrGroup write, State state) {
    if (write.current().isEmpty()) {
      difference = difference.withRemarks(state, List.of(SideEffect.ORIGINAL_ID.note()));
    }
    Difference part = differences.of(write);
    return difference
        .withFields(state, part.fields())
        .withRemarks(state, part.remarks())
        .withRemarks(state, differences.ofAliasMembers(write))
        .withDiffFromReplacedItem(differences.ofReplacement(write, merge.merged().afterwards()))
        .withLiveValuesHashed(part.liveValuesHash());
  }

  /** Adds a write through the API, where an identity in the way only loses its alias and links. */
  private Difference withApiWrite(
      Difference difference, WantedWrite.EntityOrGroup write, State state) {
    if (write.current().isEmpty()) {
      difference = difference.withRemarks(state, List.of(SideEffect.NEW_ID.note()));
    }
    Difference part = differences.of(write);
    boolean isRemoval = write.wanted().isEmpty();
    List<Note> remarks =
        isRemoval
            ? List.of(SideEffect.TAKES_ALIAS.note(write.current().orElseThrow().name()))
            : part.remarks();
    return difference
        .withFields(state, part.fields())
        .withRemarks(state, remarks)
        .withLiveValuesHashed(part.liveValuesHash());
  }

  /** Returns the groups that an entity joins, or the subgroups that a group regains. */
  private List<Identity> groupsGainedBy(Identity original) {
    return merge
        .merged()
        .resultOf(original)
        .map(result -> merge.merged().afterwards().groupsGainedSince(merge.before(), result))
        .orElse(List.of());
  }

  /** Vault stores an entity's membership in the group, and a subgroup's in the subgroup. */
  private List<FullPath> writtenPaths(List<WantedWrite.EntityOrGroup> own, List<Identity> groups) {
    Stream<WantedWrite.EntityOrGroup> writes =
        own.stream().sorted(Comparator.comparing(write -> write.wanted().isEmpty()));
    return Stream.concat(
            writes.map(WantedWrite.EntityOrGroup::currentPath),
            groups.stream()
                .map(group -> mount.resolve(merge.before().get(group.id()).orElse(group).path())))
        .toList();
  }
}
