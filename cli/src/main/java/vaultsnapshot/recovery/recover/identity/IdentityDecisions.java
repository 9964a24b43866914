package vaultsnapshot.recovery.recover.identity;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private final IdentityDifferences differences;
  private final PlanDraft draft;
  private final Outcome outcome;
  private final Outcome withOverwrite;

  /** The writes of {@code withOverwrite}, by the ID of the entity or group that they recover. */
  private final Map<String, List<WantedWrite.EntityOrGroup>> overwriteWrites;

  private final Map<String, List<UnrevertedChange>> unrevertedById;
  private final Map<FullPath, Set<FullPath>> cyclicSubgroups;

  /** What the plan says about a requested entity, group or local alias. */
  private enum Verdict {
    /** A conflict, such as a name that is taken, prevents its recovery. */
    BLOCKED,
    WRITTEN,
    /** It is a local alias whose entity neither exists nor is recovered. */
    ENTITY_MISSING,
    /** It matches the snapshot, or only {@code --overwrite} would change it. */
    UNCHANGED
  }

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
      IdentityDifferences differences,
      PlanDraft draft,
      Outcome outcome,
      Outcome withOverwrite) {
    this.request = request;
    this.mount = mount;
    this.differences = differences;
    this.draft = draft;
    this.outcome = outcome;
    this.withOverwrite = withOverwrite;
    this.overwriteWrites = withOverwrite.merged().writesByOriginal();
    this.unrevertedById =
        outcome.merged().mergeResult().unreverted().stream()
            .collect(Collectors.groupingBy(change -> change.item().id()));
    this.cyclicSubgroups = findCyclicSubgroups();
  }

  /**
   * Adds a decision for each requested entity and group to the draft. Returns the IDs of the
   * entities and groups that each decision covers, by the decision's key in the draft.
   *
   * @param wanted the requested entities and groups from the snapshot, by their paths including the
   *     namespace. A local alias's path maps to the alias's entity
   */
  Map<String, Set<String>> decide(Map<String, Identity> wanted) {
    Map<String, Set<String>> idsByEntry = new TreeMap<>();
    // A write is listed once, even if the user requests two local aliases of the same entity.
    Map<String, List<WantedWrite.EntityOrGroup>> unlisted = outcome.merged().writesByOriginal();
    wanted.forEach((path, original) -> {
      String id = outcome.merged().idOf(original);
      List<WantedWrite.EntityOrGroup> writes = unlisted.getOrDefault(id, List.of());
      Verdict verdict = verdictOn(path, original, writes);
      addRequested(path, original, writes, verdict);
      idsByEntry.put(path, idsOf(id, writes));
      if (verdict == Verdict.WRITTEN) {
        unlisted.remove(id);
      }
    });

    // Without --overwrite, the remaining entries only report what that option would remove.
    Collection<List<WantedWrite.EntityOrGroup>> unrequested =
        request.overwrite() ? unlisted.values() : overwriteWritesExcept(wanted.values());
    idsByEntry.putAll(addUnrequested(unrequested, wanted.keySet()));
    return idsByEntry;
  }

  private Verdict verdictOn(
      String path, Identity original, List<WantedWrite.EntityOrGroup> writes) {
    boolean exists = findCurrent(original).isPresent();
    boolean isLocalAlias = !path.endsWith(original.path());
    boolean isCreated = !exists && !writes.isEmpty();

    // A conflict that only --overwrite would run into doesn't stop the creation of a missing item.
    if (withOverwrite.blocked().containsKey(original.id()) && !isCreated) {
      return Verdict.BLOCKED;
    }
    // Without --overwrite, an existing group is only written to regain a recovered member, which
    // that member's entry shows.
    boolean isUpdated = !writes.isEmpty() && (request.overwrite() || isLocalAlias);
    if (isCreated || isUpdated) {
      return Verdict.WRITTEN;
    }
    if (isLocalAlias && withOverwrite.merged().resultOf(original).isEmpty()) {
      return Verdict.ENTITY_MISSING;
    }
    return Verdict.UNCHANGED;
  }

  private void addRequested(
      String path, Identity original, List<WantedWrite.EntityOrGroup> writes, Verdict verdict) {
    boolean isNamed = request.selection().hasExactPath(path);
    Difference difference =
        switch (verdict) {
          case BLOCKED -> describeConflict(original, isNamed);
          case WRITTEN -> describeWrites(original, writes);
          case ENTITY_MISSING -> Difference.notWrittenBecause(ItemProblem.ENTITY_MISSING.note());
          case UNCHANGED -> describeWhatOverwriteWouldDo(original);
        };

    difference = withLostIds(difference, original);
    difference = withUnrevertedChanges(difference, original);
    difference = withCyclicSubgroups(difference, findCurrent(original).orElse(original));
    draft.add(path, Decision.of(difference, isNamed, request.overwrite()), referencesOf(writes));
  }

  /** Finds the running cluster's counterpart of an entity or group, which can have another ID. */
  private Optional<Identity> findCurrent(Identity original) {
    return outcome.before().get(outcome.merged().idOf(original));
  }

  private Difference describeWrites(Identity original, List<WantedWrite.EntityOrGroup> writes) {
    boolean replaces =
        request.overwrite()
            && (findCurrent(original).isPresent() || outcome.replacesNamesakeOf(original));
    State state = replaces ? State.LOSES_VALUE : State.MISSING;
    return new IdentityWriteDescriber(mount, differences, outcome)
        .describe(original, writes, state);
  }

  private Difference describeWhatOverwriteWouldDo(Identity original) {
    List<WantedWrite.EntityOrGroup> writes =
        overwriteWrites.getOrDefault(withOverwrite.merged().idOf(original), List.of());
    return new IdentityWriteDescriber(mount, differences, withOverwrite)
        .describe(original, writes, State.LOSES_VALUE);
  }

  private Collection<List<WantedWrite.EntityOrGroup>> overwriteWritesExcept(
      Collection<Identity> requested) {
    Map<String, List<WantedWrite.EntityOrGroup>> writes = withOverwrite.merged().writesByOriginal();
    requested.forEach(original -> writes.remove(withOverwrite.merged().idOf(original)));
    return writes.values();
  }

  /**
   * Adds decisions for the writes to other entities and groups, such as a child group, which stores
   * the link to its parent. Such a write gets its own plan entry only if it removes something: a
   * group that only gains a member is named in that member's entry.
   *
   * @return the IDs that each new decision covers, by its key in the draft
   */
  private Map<String, Set<String>> addUnrequested(
      Collection<List<WantedWrite.EntityOrGroup>> writesByIdentity, Set<String> requestedPaths) {
    Map<String, Set<String>> idsByEntry = new HashMap<>();
    for (List<WantedWrite.EntityOrGroup> writes : writesByIdentity) {
      WantedWrite.EntityOrGroup write = writes.getFirst();
      if (differences.changesOf(write).stream().anyMatch(field -> !field.removed().isEmpty())) {
        String path = write.item().path().text();
        String key = requestedPaths.contains(path) ? path + PlanDraft.SHARED_PATH_SUFFIX : path;
        Difference difference =
            differences.of(write).withWrittenPaths(List.of(write.currentPath()));
        Decision decision = Decision.of(difference, /* isNamed= */ false, request.overwrite());
        draft.add(key, decision, referencesOf(writes));
        idsByEntry.put(key, idsOf(write.item().id(), writes));
      }
    }
    return idsByEntry;
  }

  private static Set<String> idsOf(String id, List<WantedWrite.EntityOrGroup> writes) {
    return Stream.concat(Stream.of(id), writes.stream().map(write -> write.item().id()))
        .collect(Collectors.toSet());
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
    if (withOverwrite.merged().recreatedIds().containsKey(original.id())) {
      return withIdOfRecreated(difference);
    }
    List<Note> lost = new ArrayList<>();
    if (leavesOutMfaSecrets(original)) {
      lost.add(IntendedOmission.MFA_SECRETS.note());
    }
    if (leavesOutAliasIds(original)) {
      lost.add(IntendedOmission.ALIAS_IDS.note());
    }
    return difference.withOmissions(lost);
  }

  /** Notes that an identity with the same name but another ID stands in for the original. */
  private Difference withIdOfRecreated(Difference difference) {
    Difference recreated = difference.asRecreated();
    if (outcome.options().matchesByName()) {
      return recreated.withOmissions(List.of(IntendedOmission.ID_IN_OTHER_CLUSTER.note()));
    }
    Difference noted = recreated.withOmissions(List.of(IntendedOmission.ID_OF_COPY.note()));
    return request.overwrite() ? noted.withMark(Mark.NEW_ID) : noted;
  }

  private boolean leavesOutMfaSecrets(Identity original) {
    if (!outcome.options().keepsOriginalIds()) {
      return !original.mfaMethods().isEmpty();
    }
    // With --overwrite, the merge itself reports the secrets that a pause leaves unchanged.
    return !request.overwrite()
        && outcome
            .before()
            .get(original.id())
            .filter(original::hasMfaSecretsMissingFrom)
            .isPresent();
  }

  private boolean leavesOutAliasIds(Identity original) {
    Optional<Identity> current = outcome.before().get(original.id());
    return !outcome.options().keepsOriginalIds()
        && current.isPresent()
        && Identity.hasOtherAliasIds(original.toDetachedPart(), current.get().toDetachedPart());
  }

  /**
   * Adds notes about the memberships and aliases that aren't recovered, and about the memberships
   * that go to a recreated entity or group instead of the deleted original.
   */
  private Difference withUnrevertedChanges(Difference difference, Identity original) {
    String id = outcome.merged().idOf(original);
    List<Note> lost = new ArrayList<>();
    List<Note> problems = new ArrayList<>();
    List<Note> recreatedIds = new ArrayList<>();
    for (UnrevertedChange change : unrevertedById.getOrDefault(id, List.of())) {
      switch (change.reason()) {
        case LINK_TO_NAMESAKE -> problems.add(change.asNote());
        case LINKED_TO_COPY ->
            recreatedIds.add(
                outcome.options().matchesByName()
                    ? SideEffect.MATCHED_BY_NAME.noteAbout(change.asNote().paths())
                    : change.asNote());
        default -> lost.add(change.asNote());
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

  private Difference describeConflict(Identity original, boolean isNamed) {
    UnrevertedChange conflict = Objects.requireNonNull(withOverwrite.blocked().get(original.id()));
    boolean exists = findCurrent(original).isPresent();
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
