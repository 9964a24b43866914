package vaultsnapshot.recovery.recover.identity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.Mark;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.Ids;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.IntendedOmission;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.identity.IdentityPlanner.Outcome;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.IdentityDifferences;
import vaultsnapshot.recovery.write.IdentityRecords;

/**
 * Turns the result of merging entities and groups into decisions, one for each entry of the plan.
 */
final class IdentityDecisions {

  private final RecoveryRequest request;
  private final FullPath mount;
  private final IdentityDifferences remarks;
  private final PlanDraft draft;
  private final Outcome outcome;
  private final Outcome withOverwrite;
  private final Map<String, List<WantedWrite.EntityOrGroup>> overwriteWrites;
  private final Map<String, List<UnrevertedChange>> notesById;
  private final Map<FullPath, Set<FullPath>> cyclicSubgroups;

  /** The writes of this run that no plan entry describes yet, by entity or group ID. */
  private final Map<String, List<WantedWrite.EntityOrGroup>> unlistedWrites;

  private final Map<String, Set<String>> idsByEntry = new TreeMap<>();

  /**
   * Prepares the decisions for one namespace.
   *
   * @param outcome the merge whose writes this run applies
   * @param withOverwrite a second merge, which shows what only {@code --overwrite} would write.
   *     With that option, it is the same as the first merge
   */
  IdentityDecisions(
      RecoveryRequest request,
      FullPath mount,
      IdentityDifferences remarks,
      PlanDraft draft,
      Outcome outcome,
      Outcome withOverwrite) {
    this.request = request;
    this.mount = mount;
    this.remarks = remarks;
    this.draft = draft;
    this.outcome = outcome;
    this.withOverwrite = withOverwrite;
    this.overwriteWrites = withOverwrite.merged().writesByOriginal();
    this.notesById =
        outcome.merged().mergeResult().unreverted().stream()
            .collect(Collectors.groupingBy(note -> note.item().id()));
    this.cyclicSubgroups = findCyclicSubgroups();
    this.unlistedWrites = outcome.merged().writesByOriginal();
  }

  /**
   * Adds a decision for each requested entity and group to the draft. Returns the IDs of the
   * entities and groups that each decision covers, by the decision's key in the draft. Call this
   * only once, because it consumes the writes.
   *
   * @param wanted the requested entities and groups from the snapshot, by their paths including the
   *     namespace. A local alias's path maps to the alias's entity
   */
  Map<String, Set<String>> decide(Map<String, Identity> wanted) {
    wanted.forEach(this::decideRequested);
    decideUnrequested(wanted);
    return idsByEntry;
  }

  private void decideRequested(String path, Identity original) {
    String id = outcome.merged().idOf(original);
    List<WantedWrite.EntityOrGroup> own = unlistedWrites.getOrDefault(id, List.of());
    Optional<Identity> current = outcome.before().get(id);
    boolean exists = current.isPresent();
    boolean isNamed = request.selection().hasExactPath(path);
    boolean isLocalAlias = !path.endsWith(original.path());

    UnrevertedChange conflict = withOverwrite.blocked().get(original.id());
    boolean isWritten = !own.isEmpty() && (request.overwrite() || !exists || isLocalAlias);
    Difference difference;
    if (conflict != null && (own.isEmpty() || exists)) {
      difference = describeConflict(conflict, isNamed, exists);
    } else if (isWritten) {
      boolean replaces = request.overwrite() && (exists || outcome.replacesNamesakeOf(original));
      difference = describe(original, own, outcome, replaces ? State.LOSES_VALUE : State.MISSING);
      unlistedWrites.remove(id);
    } else if (isLocalAlias && withOverwrite.merged().resultOf(original).isEmpty()) {
      difference = Difference.notWrittenBecause(ItemProblem.ENTITY_MISSING.note());
    } else {
      difference = describeWhatOverwriteWouldDo(original);
    }

    difference = withLostIds(difference, original);
    difference = withNotes(difference, notesById.getOrDefault(id, List.of()));
    difference = withCyclicSubgroups(difference, current.orElse(original));
    draft.add(path, Decision.of(difference, isNamed, request.overwrite()), referencesOf(own));
    idsByEntry.put(path, idsOf(id, own));
  }

  private Difference describeWhatOverwriteWouldDo(Identity original) {
    List<WantedWrite.EntityOrGroup> writes =
        overwriteWrites.getOrDefault(withOverwrite.merged().idOf(original), List.of());
    return describe(original, writes, withOverwrite, State.LOSES_VALUE);
  }

  /**
   * Adds decisions for the writes to other entities and groups, such as a child group, which stores
   * the link to its parent. Such a write gets its own plan entry only if it removes something: a
   * group that only gains a member is named in that member's entry.
   */
  private void decideUnrequested(Map<String, Identity> wanted) {
    // Without --overwrite, these entries only report what that option would remove.
    wanted
        .values()
        .forEach(original -> overwriteWrites.remove(withOverwrite.merged().idOf(original)));
    for (List<WantedWrite.EntityOrGroup> writes :
        (request.overwrite() ? unlistedWrites : overwriteWrites).values()) {
      WantedWrite.EntityOrGroup write = writes.getFirst();
      if (remarks.changesOf(write).stream().anyMatch(field -> !field.removed().isEmpty())) {
        String path = write.item().path().text();
        String entry = wanted.containsKey(path) ? path + PlanDraft.SHARED_PATH_SUFFIX : path;
        Difference difference = remarks.of(write).withWrittenPaths(List.of(write.currentPath()));
        draft.add(entry, Decision.of(difference, false, request.overwrite()), referencesOf(writes));
        idsByEntry.put(entry, idsOf(write.item().id(), writes));
      }
    }
  }

  private static Set<String> idsOf(String id, List<WantedWrite.EntityOrGroup> writes) {
    return Stream.concat(Stream.of(id), writes.stream().map(write -> write.item().id()))
        .collect(Collectors.toSet());
  }

  /**
   * Describes what recovering an entity or group changes in the running cluster.
   *
   * @param original the entity or group as the snapshot has it
   * @param writes the write of that entity or group, and the removals of the identities that it
   *     replaces
   */
  private Difference describe(
      Identity original, List<WantedWrite.EntityOrGroup> writes, Outcome merge, State state) {
    boolean keepsIds = merge.options().keepsOriginalIds();
    Difference difference = Difference.SAME;
    for (WantedWrite.EntityOrGroup write : writes) {
      if (write.current().isEmpty()) {
        difference =
            difference.withRemarks(
                state, List.of((keepsIds ? SideEffect.ORIGINAL_ID : SideEffect.NEW_ID).note()));
      }
      Difference part = remarks.of(write);
      difference =
          difference
              .withFields(state, part.fields())
              .withRemarks(
                  state,
                  keepsIds || write.wanted().isPresent()
                      ? part.remarks()
                      : List.of(SideEffect.TAKES_ALIAS.note(write.current().orElseThrow().name())))
              .withRemarks(state, keepsIds ? remarks.ofAliasMembers(write) : List.of())
              .withDiffFromReplacedItem(
                  keepsIds
                      ? remarks.ofReplacement(write, merge.merged().afterwards())
                      : Optional.empty())
              .withLiveValuesHashed(part.liveValuesHash());
    }
    List<Identity> groups =
        merge
            .merged()
            .resultOf(original)
            .map(result -> merge.merged().afterwards().groupsGainedSince(merge.before(), result))
            .orElse(List.of());
    List<Note> joined =
        (original.isEntity() ? SideEffect.JOINS_GROUPS : SideEffect.REGAINS_SUBGROUPS)
            .noteIfAny(groups.stream().map(Identity::name).sorted().toList());
    difference =
        difference
            .withRemarks(state, joined)
            .withLiveValuesHashed(joined)
            .withWrittenPaths(writtenPaths(writes, groups, merge));
    if (merge.replacesNamesakeOf(original)) {
      return difference.asRecreated();
    }
    return !keepsIds && writes.stream().anyMatch(IdentityRecords::needsPause)
        ? difference.withMark(Mark.NEW_ID)
        : difference;
  }

  /** Vault stores an entity's membership in the group, and a subgroup's in the subgroup. */
  private List<FullPath> writtenPaths(
      List<WantedWrite.EntityOrGroup> own, List<Identity> groups, Outcome merge) {
    Stream<WantedWrite.EntityOrGroup> writes =
        own.stream().sorted(Comparator.comparing(write -> write.wanted().isEmpty()));
    return Stream.concat(
            writes.map(WantedWrite.EntityOrGroup::currentPath),
            groups.stream()
                .map(group -> mount.resolve(merge.before().get(group.id()).orElse(group).path())))
        .toList();
  }

  /**
   * Returns the subgroups that a cycle keeps out of each group, by the group's current path. The
   * merge reports a cycle under the subgroup, which has no entry unless it was requested too.
   */
  private Map<FullPath, Set<FullPath>> findCyclicSubgroups() {
    return Stream.of(outcome, withOverwrite)
        .flatMap(each -> each.merged().mergeResult().unreverted().stream())
        .filter(unrevertedChange -> unrevertedChange.reason() == MergeSkipReason.CYCLE)
        .filter(cycle -> !withOverwrite.blocked().containsKey(cycle.item().id()))
        .collect(
            Collectors.groupingBy(
                cycle -> cycle.asNote().path(0),
                Collectors.mapping(
                    cycle -> cycle.item().path(), Collectors.toCollection(TreeSet::new))));
  }

  /**
   * Adds notes about the entity's or group's ID, alias IDs and MFA secrets, if this run doesn't
   * recover them. Only a pause can, because the API can't write them.
   */
  private Difference withLostIds(Difference difference, Identity original) {
    boolean byName = outcome.options().matchesByName();
    if (withOverwrite.merged().recreatedIds().containsKey(original.id())) {

      Difference ofRecreated =
          difference
              .asRecreated()
              .withOmissions(
                  List.of(
                      (byName ? IntendedOmission.ID_IN_OTHER_CLUSTER : IntendedOmission.ID_OF_COPY)
                          .note()));
      return request.overwrite() && !byName ? ofRecreated.withMark(Mark.NEW_ID) : ofRecreated;
    }
    List<Note> lost = new ArrayList<>();
    // In a pause, report lost MFA secrets only without --overwrite. With that option, the merge
    // itself reports the secrets that it leaves unchanged.
    boolean leavesMfaSecrets =
        outcome.options().keepsOriginalIds()
            ? (!request.overwrite()
                && outcome
                    .before()
                    .get(original.id())
                    .filter(original::hasMfaSecretsMissingFrom)
                    .isPresent())
            : !original.mfaMethods().isEmpty();
    if (leavesMfaSecrets) {
      lost.add(IntendedOmission.MFA_SECRETS.note());
    }
    if (!outcome.options().keepsOriginalIds()
        && outcome
            .before()
            .get(original.id())
            .filter(
                now -> Identity.hasOtherAliasIds(original.toDetachedPart(), now.toDetachedPart()))
            .isPresent()) {
      lost.add(IntendedOmission.ALIAS_IDS.note());
    }
    return difference.withOmissions(lost);
  }

  /**
   * Adds notes about the memberships and aliases that aren't recovered, and about the memberships
   * that go to a recreated entity or group instead of the deleted original.
   */
  private Difference withNotes(Difference difference, List<UnrevertedChange> notes) {
    List<Note> lost = new ArrayList<>();
    List<Note> problems = new ArrayList<>();
    List<Note> recreatedIds = new ArrayList<>();
    for (UnrevertedChange note : notes) {
      switch (note.reason()) {
        case LINK_TO_NAMESAKE -> problems.add(note.asNote());
        case LINKED_TO_COPY ->
            recreatedIds.add(
                outcome.options().matchesByName()
                    ? SideEffect.MATCHED_BY_NAME.noteAbout(note.asNote().paths())
                    : note.asNote());
        default -> lost.add(note.asNote());
      }
    }
    return difference
        .withRemarks(State.LOSES_VALUE, recreatedIds)
        .withOmissions(lost)
        .withProblems(problems);
  }

  private Difference withCyclicSubgroups(Difference difference, Identity group) {
    Set<FullPath> cyclic = cyclicSubgroups.get(mount.resolve(group.path()));
    return cyclic == null
        ? difference
        : difference.withOmissions(List.of(IntendedOmission.CYCLIC_SUBGROUPS.noteAbout(cyclic)));
  }

  private Difference describeConflict(UnrevertedChange conflict, boolean isNamed, boolean exists) {
    // Without --overwrite, selecting a path prefix only recovers missing items. So if the entity or
    // group still exists or was recreated, report the conflict as a difference, not as a failure.
    boolean isRecreated = conflict.reason() == MergeSkipReason.CREATED_AGAIN;
    boolean mayStay = !isNamed && !request.overwrite() && (exists || isRecreated);
    State state = mayStay ? State.LOSES_VALUE : State.FINAL;
    ItemProblem problem =
        switch (conflict.reason()) {
          case CREATED_AGAIN -> ItemProblem.IDENTITY_RECREATED;
          case NAME_TAKEN -> ItemProblem.NAME_IN_USE;
          case ALIAS_TAKEN -> ItemProblem.ALIAS_IN_USE;
          default -> ItemProblem.GROUP_CYCLE;
        };
    Difference difference =
        Difference.of(state, List.of(problem.noteAbout(conflict.asNote().paths())));
    return isRecreated && request.overwrite() ? difference.withMark(Mark.NEW_ID) : difference;
  }

  private ReferenceChange referencesOf(List<WantedWrite.EntityOrGroup> writes) {
    return outcome.options().keepsOriginalIds()
        ? IdentityRecords.referencesOf(writes)
        : referencesOfAliases(writes);
  }

  /**
   * Returns the references that the aliases gain and lose through these writes. Writes through the
   * API neither bring back nor remove IDs, so only an alias can have a broken reference.
   */
  private static ReferenceChange referencesOfAliases(List<WantedWrite.EntityOrGroup> writes) {
    Set<String> now = new HashSet<>();
    Set<String> afterwards = new HashSet<>();
    for (WantedWrite.EntityOrGroup write : writes) {
      write.current().ifPresent(each -> now.addAll(Ids.referencedBy(each.fields().get("aliases"))));
      write
          .wanted()
          .ifPresent(each -> afterwards.addAll(Ids.referencedBy(each.fields().get("aliases"))));
    }
    return ReferenceChange.between(now, afterwards);
  }
}
