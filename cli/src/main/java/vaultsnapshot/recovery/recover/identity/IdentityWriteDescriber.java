package vaultsnapshot.recovery.recover.identity;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.Difference.WriteFlag;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.identity.ConflictFreeMerge.MergeOutcome;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.IdentityComparer;
import vaultsnapshot.recovery.write.IdentityRouter;

/** Describes what one merge changes in the running cluster to recover an entity or group. */
record IdentityWriteDescriber(FullPath mountPath, IdentityComparer comparer, MergeOutcome outcome) {
  /**
   * Describes the writes that recover {@code original} and remove any identities that it replaces.
   * The state starts as {@code SAME}. The first remark or diff makes it {@code stateIfDifferent}.
   */
  Difference describe(
      Identity original, List<WantedWrite.EntityOrGroup> writes, State stateIfDifferent) {
    boolean keepsIds = outcome.options().keepsOriginalIds();
    Difference difference = Difference.SAME;
    for (WantedWrite.EntityOrGroup write : writes) {
      difference =
          keepsIds
              ? withStorageWrite(difference, write, stateIfDifferent)
              : withApiWrite(difference, write, stateIfDifferent);
    }

    List<Identity> gainedGroups = groupsGainedBy(original);
    SideEffect gain = original.isEntity() ? SideEffect.JOINS_GROUPS : SideEffect.REGAINS_SUBGROUPS;
    List<Note> gainRemarks =
        gain.noteIfAny(gainedGroups.stream().map(Identity::name).sorted().toList());
    // The hash reveals changes after planning, so it must cover the gained groups too.
    difference =
        difference
            .plusRemarks(stateIfDifferent, gainRemarks)
            .plusLiveValuesHash(gainRemarks)
            .plusPathsToWrite(pathsToWrite(writes, gainedGroups));

    if (outcome.replacesSameNamed(original)) {
      return difference.asRecreated();
    }
    // Flag any write that only a pause makes exactly, even to an existing identity's aliases.
    boolean getsNewId = !keepsIds && writes.stream().anyMatch(IdentityRouter::needsPause);
    return getsNewId ? difference.plusFlag(WriteFlag.GETS_NEW_ID) : difference;
  }

  /** Adds a write that keeps the original IDs. It can delete an identity with the same name. */
  private Difference withStorageWrite(
      Difference difference, WantedWrite.EntityOrGroup write, State stateIfDifferent) {
    if (write.current().isEmpty()) {
      difference = difference.plusRemarks(stateIfDifferent, List.of(SideEffect.ORIGINAL_ID.note()));
    }
    Difference writeDifference = comparer.describe(write);
    return difference
        .plusFieldDiffs(stateIfDifferent, writeDifference.fieldDiffs())
        .plusRemarks(stateIfDifferent, writeDifference.remarks())
        .plusRemarks(stateIfDifferent, comparer.externalMemberNotes(write))
        .withDiffFromReplacedItem(
            comparer.compareWithReplaced(write, outcome.merged().identitiesAfterMerge()))
        .plusLiveValuesHash(writeDifference.liveValuesHash());
  }

  /** Adds a write through the API. A replaced identity only loses its alias and memberships. */
  private Difference withApiWrite(
      Difference difference, WantedWrite.EntityOrGroup write, State stateIfDifferent) {
    if (write.current().isEmpty()) {
      difference = difference.plusRemarks(stateIfDifferent, List.of(SideEffect.NEW_ID.note()));
    }
    Difference writeDifference = comparer.describe(write);
    boolean isRemoval = write.wanted().isEmpty();
    List<Note> remarks =
        isRemoval
            ? List.of(SideEffect.TAKES_ALIAS.note(write.current().orElseThrow().name()))
            : writeDifference.remarks();
    return difference
        .plusFieldDiffs(stateIfDifferent, writeDifference.fieldDiffs())
        .plusRemarks(stateIfDifferent, remarks)
        .plusLiveValuesHash(writeDifference.liveValuesHash());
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
        .groupsGainedSince(outcome.beforeMerge(), recovered.get());
  }

  /**
   * Lists the recovered identity first, as {@code PlannedChange} requires. The gained groups are
   * written too, because Vault stores these memberships in them.
   */
  private List<FullPath> pathsToWrite(
      List<WantedWrite.EntityOrGroup> writes, List<Identity> groups) {
    Stream<FullPath> pathsWithRemovalsLast =
        writes.stream()
            .sorted(Comparator.comparing(write -> write.wanted().isEmpty()))
            .map(WantedWrite.EntityOrGroup::currentPath);
    Stream<String> groupPaths =
        groups.stream()
            .map(group -> outcome.beforeMerge().get(group.id()).orElse(group).namePath());
    return Stream.concat(pathsWithRemovalsLast, groupPaths.map(mountPath::append)).toList();
  }
}
