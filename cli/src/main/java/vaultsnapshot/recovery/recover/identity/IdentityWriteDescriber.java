package vaultsnapshot.recovery.recover.identity;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.Mark;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.identity.ConflictFreeMerge.Outcome;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.IdentityDifferences;
import vaultsnapshot.recovery.write.IdentityRecords;

/** Describes what one merge changes in the running cluster to recover an entity or group. */
record IdentityWriteDescriber(
    FullPath mountPath, IdentityDifferences differences, Outcome outcome) {
  /**
   * Returns the difference for the plan entry of an entity or group in the snapshot.
   *
   * @param writes its write, and the removals of the identities that it replaces
   * @param state the state that the difference gets as soon as a change or remark is added
   */
  Difference describe(Identity original, List<WantedWrite.EntityOrGroup> writes, State state) {
    boolean keepsIds = outcome.options().keepsOriginalIds();
    Difference difference = Difference.SAME;
    for (WantedWrite.EntityOrGroup write : writes) {
      difference =
          keepsIds
              ? withPauseWrite(difference, write, state)
              : withApiWrite(difference, write, state);
    }

    List<Identity> gainedGroups = groupsGainedBy(original);
    SideEffect gainEffect =
        original.isEntity() ? SideEffect.JOINS_GROUPS : SideEffect.REGAINS_SUBGROUPS;
    List<Note> gainNotes =
        gainEffect.noteListIfAny(gainedGroups.stream().map(Identity::name).sorted().toList());
    difference =
        difference
            .withRemarks(state, gainNotes)
            .withLiveValuesHashed(gainNotes)
            .withWrittenPaths(writtenPaths(writes, gainedGroups));

    if (outcome.replacesNamesakeOf(original)) {
      return difference.asRecreated();
    }
    // A write that needs a pause to keep its IDs gets new ones through the API.
    boolean getsNewId = !keepsIds && writes.stream().anyMatch(IdentityRecords::needsPause);
    return getsNewId ? difference.withMark(Mark.GETS_NEW_ID) : difference;
  }

  /** Adds a write that keeps the original IDs. It can delete an identity with the same name. */
  private Difference withPauseWrite(
      Difference difference, WantedWrite.EntityOrGroup write, State state) {
    if (write.current().isEmpty()) {
      difference = difference.withRemarks(state, List.of(SideEffect.ORIGINAL_ID.note()));
    }
    Difference writeDifference = differences.describe(write);
    return difference
        .withFields(state, writeDifference.fieldDiffs())
        .withRemarks(state, writeDifference.remarks())
        .withRemarks(state, differences.aliasMemberNotes(write))
        .withDiffFromReplacedItem(
            differences.compareWithReplaced(write, outcome.merged().identitiesAfterMerge()))
        .withLiveValuesHashed(writeDifference.liveValuesHash());
  }

  /** Adds a write through the API. A replaced identity only loses its alias and memberships. */
  private Difference withApiWrite(
      Difference difference, WantedWrite.EntityOrGroup write, State state) {
    if (write.current().isEmpty()) {
      difference = difference.withRemarks(state, List.of(SideEffect.NEW_ID.note()));
    }
    Difference writeDifference = differences.describe(write);
    boolean isRemoval = write.wanted().isEmpty();
    List<Note> remarks =
        isRemoval
            ? List.of(SideEffect.TAKES_ALIAS.note(write.current().orElseThrow().name()))
            : writeDifference.remarks();
    return difference
        .withFields(state, writeDifference.fieldDiffs())
        .withRemarks(state, remarks)
        .withLiveValuesHashed(writeDifference.liveValuesHash());
  }

  /** Returns the groups that an entity joins, or the subgroups that a group regains. */
  private List<Identity> groupsGainedBy(Identity original) {
    Optional<Identity> recovered = outcome.merged().identityAfterMerge(original);
    if (recovered.isEmpty()) {
      return List.of();
    }
    return outcome
        .merged()
        .identitiesAfterMerge()
        .groupsGainedSince(outcome.identitiesBefore(), recovered.get());
  }

  /** The gained groups are written too, because Vault stores these memberships in them. */
  private List<FullPath> writtenPaths(
      List<WantedWrite.EntityOrGroup> identityWrites, List<Identity> groups) {
    Stream<FullPath> pathsWithRemovalsLast =
        identityWrites.stream()
            .sorted(Comparator.comparing(write -> write.wanted().isEmpty()))
            .map(WantedWrite.EntityOrGroup::currentPath);
    Stream<String> groupPaths =
        groups.stream()
            .map(group -> outcome.identitiesBefore().get(group.id()).orElse(group).path());
    return Stream.concat(pathsWithRemovalsLast, groupPaths.map(mountPath::resolve)).toList();
  }
}
