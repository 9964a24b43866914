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
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.Difference.WriteFlag;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.compare.IdScanner;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.identity.ConflictFreeMerge.MergeOutcome;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.IdentityComparer;
import vaultsnapshot.recovery.write.IdentityRouter;

/**
 * Turns a merge of entities and groups into one {@link Decision} for each entry of the plan.
 * Omissions are notes on the parts that are left out, and problems also make the command fail.
 */
final class IdentityDecisions {
  private final RecoveryRequest request;
  private final FullPath mountPath;
  private final IdentityComparer comparer;
  private final PlanDraft draft;

  /** The merge whose writes this run applies. It keeps the original IDs only in a pause. */
  private final MergeOutcome applied;

  /** Shows what only {@code --overwrite} would write. With that option, it is {@link #applied}. */
  private final MergeOutcome preview;

  private final Copies copies;
  private final Map<String, List<WantedWrite.EntityOrGroup>> previewWritesById;
  private final Map<String, List<UnrevertedChange>> unrevertedById;
  private final Map<FullPath, Set<FullPath>> cyclicSubgroups;

  private enum Verdict {
    /** A conflict, such as a name that is taken, prevents its recovery. */
    BLOCKED,
    WRITTEN,
    /** Its copy lacks aliases or memberships, as after an interrupted run, and gets them. */
    FINISHED,
    /** It is a local alias whose entity neither exists nor is recovered. */
    ENTITY_MISSING,
    /** It matches the snapshot, or only {@code --overwrite} would change it. */
    UNCHANGED
  }

  IdentityDecisions(
      RecoveryRequest request,
      FullPath mountPath,
      IdentityComparer comparer,
      PlanDraft draft,
      MergeOutcome applied,
      MergeOutcome preview,
      Copies copies) {
    this.request = request;
    this.mountPath = mountPath;
    this.comparer = comparer;
    this.draft = draft;
    this.applied = applied;
    this.preview = preview;
    this.copies = copies;
    this.previewWritesById = preview.merged().writesById();
    this.unrevertedById =
        applied.merged().mergeResult().unrevertedChanges().stream()
            .collect(Collectors.groupingBy(change -> change.item().id()));
    this.cyclicSubgroups = findCyclicSubgroups();
  }

  /**
   * Adds a decision for each requested identity, and returns the IDs that each covers, by its key
   * in the draft. In {@code requestedByPath}, the path of a local alias maps to its entity.
   */
  Map<String, Set<String>> addToDraft(Map<String, Identity> requestedByPath) {
    Map<String, Set<String>> idsByDraftKey = new TreeMap<>();
    // Two requested local aliases can share an entity, whose write only the first one lists.
    Map<String, List<WantedWrite.EntityOrGroup>> unlistedById = applied.merged().writesById();
    requestedByPath.forEach((path, original) -> {
      String id = applied.merged().idAfterMerge(original);
      List<WantedWrite.EntityOrGroup> writes = unlistedById.getOrDefault(id, List.of());
      Verdict verdict = verdictOn(path, original, writes);
      addRequestedDecision(path, original, writes, verdict);
      idsByDraftKey.put(path, idsOf(id, writes));
      if (verdict == Verdict.WRITTEN || verdict == Verdict.FINISHED) {
        unlistedById.remove(id);
      }
    });

    // Without --overwrite, the remaining entries only report what that option would remove.
    Collection<List<WantedWrite.EntityOrGroup>> unrequestedWrites =
        request.allowsOverwrite()
            ? unlistedById.values()
            : previewWritesExcept(requestedByPath.values());
    idsByDraftKey.putAll(addUnrequestedDecisions(unrequestedWrites, requestedByPath.keySet()));
    return idsByDraftKey;
  }

  private Verdict verdictOn(
      String path, Identity original, List<WantedWrite.EntityOrGroup> writes) {
    boolean exists = findCurrent(original).isPresent();
    boolean isLocalAlias = !path.endsWith(original.namePath());
    boolean isCreated = !exists && !writes.isEmpty();

    // A conflict that only --overwrite would run into doesn't stop the creation of a missing item.
    if (preview.conflictsById().containsKey(original.id()) && !isCreated) {
      return Verdict.BLOCKED;
    }
    if (!request.allowsOverwrite() && copies.isUnfinished(original)) {
      return Verdict.FINISHED;
    }
    // Without --overwrite, an existing group is only written to regain a recovered member, which
    // that member's entry shows.
    boolean isUpdated = !writes.isEmpty() && (request.allowsOverwrite() || isLocalAlias);
    if (isCreated || isUpdated) {
      return Verdict.WRITTEN;
    }
    if (isLocalAlias && preview.merged().identityAfterMerge(original).isEmpty()) {
      return Verdict.ENTITY_MISSING;
    }
    return Verdict.UNCHANGED;
  }

  private void addRequestedDecision(
      String path, Identity original, List<WantedWrite.EntityOrGroup> writes, Verdict verdict) {
    boolean hasExactPath = request.selection().hasExactPath(path);
    Difference difference =
        switch (verdict) {
          case BLOCKED -> describeConflict(original, hasExactPath);
          case WRITTEN -> describeWrites(original, writes);
          case FINISHED ->
              new IdentityWriteDescriber(mountPath, comparer, applied)
                  .describe(original, writes, State.DIFFERENT);
          case ENTITY_MISSING -> Difference.wontWrite(ItemProblem.ENTITY_MISSING.note());
          case UNCHANGED -> describeWhatOverwriteWouldDo(original);
        };

    difference = withLostIdNotes(difference, original);
    if (copies.mayBeNewerWork(original)) {
      difference =
          difference.plusRemarks(State.DIFFERENT, List.of(SideEffect.MAY_BE_NAMESAKE.note()));
    }
    difference = withUnrevertedChangeNotes(difference, original, verdict);
    difference = withCyclicSubgroupNote(difference, findCurrent(original).orElse(original));
    // Finishing a copy only adds what is missing, so it needs no --overwrite.
    boolean mayWrite = request.allowsOverwrite() || verdict == Verdict.FINISHED;
    draft.add(path, Decision.of(difference, hasExactPath, mayWrite), idChangesOf(writes));
  }

  /** Finds the running cluster's counterpart of an entity or group, which can have another ID. */
  private Optional<Identity> findCurrent(Identity original) {
    return applied.beforeMerge().get(applied.merged().idAfterMerge(original));
  }

  private Difference describeWrites(Identity original, List<WantedWrite.EntityOrGroup> writes) {
    boolean replacesCurrent =
        request.allowsOverwrite()
            && (findCurrent(original).isPresent() || applied.replacesSameNamed(original));
    State state = replacesCurrent ? State.WOULD_OVERWRITE : State.MISSING;
    return new IdentityWriteDescriber(mountPath, comparer, applied)
        .describe(original, writes, state);
  }

  private Difference describeWhatOverwriteWouldDo(Identity original) {
    List<WantedWrite.EntityOrGroup> writes =
        previewWritesById.getOrDefault(preview.merged().idAfterMerge(original), List.of());
    return new IdentityWriteDescriber(mountPath, comparer, preview)
        .describe(original, writes, State.WOULD_OVERWRITE);
  }

  private Collection<List<WantedWrite.EntityOrGroup>> previewWritesExcept(
      Collection<Identity> requested) {
    Map<String, List<WantedWrite.EntityOrGroup>> writes = preview.merged().writesById();
    requested.forEach(original -> writes.remove(preview.merged().idAfterMerge(original)));
    return writes.values();
  }

  /**
   * Adds decisions for the writes to other entities and groups, such as a child group, which stores
   * the link to its parent. Such a write gets a plan entry only if it removes something: a group
   * that only gains a member is named in that member's entry. Returns IDs by draft key.
   */
  private Map<String, Set<String>> addUnrequestedDecisions(
      Collection<List<WantedWrite.EntityOrGroup>> writesByIdentity, Set<String> requestedPaths) {
    Map<String, Set<String>> idsByDraftKey = new HashMap<>();
    for (List<WantedWrite.EntityOrGroup> writes : writesByIdentity) {
      WantedWrite.EntityOrGroup write = writes.getFirst();
      if (comparer.fieldChangesOf(write).stream().anyMatch(field -> !field.removed().isEmpty())) {
        String path = write.item().path().text();
        String draftKey =
            requestedPaths.contains(path) ? path + PlanDraft.SHARED_PATH_SUFFIX : path;
        Difference difference =
            comparer.describe(write).plusPathsToWrite(List.of(write.currentPath()));
        Decision decision =
            Decision.of(difference, /* hasExactPath= */ false, request.allowsOverwrite());
        draft.add(draftKey, decision, idChangesOf(writes));
        idsByDraftKey.put(draftKey, idsOf(write.item().id(), writes));
      }
    }
    return idsByDraftKey;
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
    return Stream.of(applied, preview)
        .flatMap(each -> each.merged().mergeResult().unrevertedChanges().stream())
        .filter(change -> change.reason() == MergeSkipReason.CYCLE)
        .filter(cycle -> !preview.conflictsById().containsKey(cycle.item().id()))
        .collect(
            Collectors.groupingBy(
                // The note's first path is the containing group.
                cycle -> cycle.asNote().pathAt(0),
                Collectors.mapping(
                    cycle -> cycle.item().path(), Collectors.toCollection(TreeSet::new))));
  }

  /** Only a pause recovers IDs and MFA secrets, because the API can't write them. */
  private Difference withLostIdNotes(Difference difference, Identity original) {
    if (preview.merged().recreatedIdByOriginalId().containsKey(original.id())) {
      return withRecreatedIdNote(difference);
    }
    List<Note> omissions = new ArrayList<>();
    if (leavesOutMfaSecrets(original)) {
      omissions.add(OmissionReason.MFA_SECRETS.note());
    }
    if (leavesOutAliasIds(original)) {
      omissions.add(OmissionReason.ALIAS_IDS.note());
    }
    return difference.plusOmissions(omissions);
  }

  /**
   * Notes that a <em>copy</em>, with the same name but another ID, stands in for the original. With
   * {@code --overwrite}, a pause could bring back the original ID, unless it is another cluster's.
   */
  private Difference withRecreatedIdNote(Difference difference) {
    Difference recreated = difference.asRecreated();
    if (applied.options().matchesByName()) {
      return recreated.plusOmissions(List.of(OmissionReason.ID_IN_OTHER_CLUSTER.note()));
    }
    Difference noted = recreated.plusOmissions(List.of(OmissionReason.ID_OF_COPY.note()));
    return request.allowsOverwrite() ? noted.plusFlag(WriteFlag.GETS_NEW_ID) : noted;
  }

  private boolean leavesOutMfaSecrets(Identity original) {
    if (!applied.options().keepsOriginalIds()) {
      return !original.mfaMethodIds().isEmpty();
    }
    // With --overwrite, the merge itself reports the secrets that a pause leaves unchanged.
    Optional<Identity> current = applied.beforeMerge().get(original.id());
    return !request.allowsOverwrite() && current.filter(original::hasMfaSecretsNotIn).isPresent();
  }

  private boolean leavesOutAliasIds(Identity original) {
    Optional<Identity> current = applied.beforeMerge().get(original.id());
    return !applied.options().keepsOriginalIds()
        && current.isPresent()
        && Identity.hasRecreatedAliases(
            original.toRecordWithoutStorageKey(), current.get().toRecordWithoutStorageKey());
  }

  /** Notes the memberships and aliases that aren't recovered, or go to a recreated identity. */
  private Difference withUnrevertedChangeNotes(
      Difference difference, Identity original, Verdict verdict) {
    String id = applied.merged().idAfterMerge(original);
    List<Note> omissions = new ArrayList<>();
    List<Note> problems = new ArrayList<>();
    List<Note> recreatedIdNotes = new ArrayList<>();
    for (UnrevertedChange change : unrevertedById.getOrDefault(id, List.of())) {
      switch (change.reason()) {
        // A namesake has the original's name, but isn't accepted as its copy.
        case LINK_TO_NAMESAKE -> problems.add(change.asNote());
        case LINKED_TO_COPY ->
            recreatedIdNotes.add(
                applied.options().matchesByName()
                    ? SideEffect.MATCHED_BY_NAME.noteAbout(change.asNote().paths())
                    : change.asNote());
        default -> omissions.add(change.asNote());
      }
    }
    if (verdict == Verdict.UNCHANGED && !request.allowsOverwrite()) {
      recreatedIdNotes.clear(); // The entry of the copy that is finished shows the membership.
    }
    return difference
        .plusRemarks(/* stateIfDifferent= */ State.WOULD_OVERWRITE, recreatedIdNotes)
        .plusOmissions(omissions)
        .plusProblems(problems);
  }

  private Difference withCyclicSubgroupNote(Difference difference, Identity group) {
    Set<FullPath> subgroups = cyclicSubgroups.get(mountPath.append(group.namePath()));
    return subgroups == null
        ? difference
        : difference.plusOmissions(List.of(OmissionReason.CYCLIC_SUBGROUPS.noteAbout(subgroups)));
  }

  private Difference describeConflict(Identity original, boolean hasExactPath) {
    UnrevertedChange conflict = Objects.requireNonNull(preview.conflictsById().get(original.id()));
    boolean exists = findCurrent(original).isPresent();
    // Without --overwrite, selecting a path prefix only recovers missing items. So if the entity or
    // group still exists or was recreated, report the conflict as a difference, not as a failure.
    boolean isRecreated = conflict.reason() == MergeSkipReason.CREATED_AGAIN;
    boolean isOnlyDifference =
        !hasExactPath && !request.allowsOverwrite() && (exists || isRecreated);
    State state = isOnlyDifference ? State.WOULD_OVERWRITE : State.WONT_WRITE;
    ItemProblem problem =
        switch (conflict.reason()) {
          case CREATED_AGAIN -> ItemProblem.IDENTITY_RECREATED;
          case NAME_TAKEN -> ItemProblem.NAME_IN_USE;
          case ALIAS_TAKEN -> ItemProblem.ALIAS_IN_USE;
          default -> ItemProblem.GROUP_CYCLE;
        };
    Difference difference =
        Difference.of(state, List.of(problem.noteAbout(conflict.asNote().paths())));
    return isRecreated && request.allowsOverwrite()
        ? difference.plusFlag(WriteFlag.GETS_NEW_ID)
        : difference;
  }

  /** Returns the IDs and references that the writes add or remove, to check for broken ones. */
  private IdChanges idChangesOf(List<WantedWrite.EntityOrGroup> writes) {
    return applied.options().keepsOriginalIds()
        ? IdentityRouter.idChangesOf(writes)
        : idChangesOfAliases(writes);
  }

  /** API writes neither recover nor remove IDs, so only an alias can have a broken reference. */
  private static IdChanges idChangesOfAliases(List<WantedWrite.EntityOrGroup> writes) {
    Set<String> before = new HashSet<>();
    Set<String> after = new HashSet<>();
    for (WantedWrite.EntityOrGroup write : writes) {
      write
          .current()
          .ifPresent(
              each -> before.addAll(IdScanner.referencesIn(each.comparedFields().get("aliases"))));
      write
          .wanted()
          .ifPresent(
              each -> after.addAll(IdScanner.referencesIn(each.comparedFields().get("aliases"))));
    }
    return IdChanges.ofReferences(before, after);
  }
}
