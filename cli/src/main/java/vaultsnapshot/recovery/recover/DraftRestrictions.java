package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.recover.identity.PlannedIdentities;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.PathMatches;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.restrictions.CurrentRestrictions;
import vaultsnapshot.recovery.restrictions.PlannedWrites;
import vaultsnapshot.recovery.restrictions.RestrictionCheck;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Applies the {@link RestrictionCheck} to a draft of {@code recover}. */
final class DraftRestrictions {
  private final Selection selection;
  private final SnapshotMounts oldMounts;
  private final RestrictionCheck check;

  /**
   * The problems, by the keys of the draft.
   *
   * @param refusals those of the items that must be skipped
   * @param warnings those of the items that are written anyway, because they remove access
   */
  record Result(Map<String, List<Note>> refusals, Map<String, List<Note>> warnings) {}

  DraftRestrictions(Selection selection, SnapshotMounts oldMounts, CurrentRestrictions current) {
    this.selection = selection;
    this.oldMounts = oldMounts;
    Set<FullPath> exclusions =
        selection.exclusions().stream().map(FullPath::new).collect(Collectors.toSet());
    this.check = new RestrictionCheck(oldMounts, current, exclusions);
  }

  /**
   * Without a pause, no planner reads the enforcements, so excluding one would look like a typo.
   */
  static void matchExcludedEnforcements(
      Selection selection, SnapshotMounts oldMounts, PathMatches matches) throws IOException {
    for (String namespace : namespacesWithSelectedIdentityMount(selection, oldMounts)) {
      RestrictionCheck.enforcementPathsIn(oldMounts, namespace)
          .forEach(path -> matches.trySelect(selection, path.text()));
    }
  }

  private static List<String> namespacesWithSelectedIdentityMount(
      Selection selection, SnapshotMounts oldMounts) {
    return oldMounts.all().stream()
        .filter(mount -> mount.tableEntry().baseType().equals("identity"))
        .filter(mount -> selection.selects(mount.fullPathText()))
        .map(NamespacedMount::namespace)
        .toList();
  }

  Result check(PlanDraft draft, List<PlannedIdentities> identities)
      throws IOException, InterruptedException {
    PlannedWrites writes = writesOf(draft, identities);
    Map<String, List<String>> keysById = new HashMap<>();
    for (PlannedIdentities each : identities) {
      each.idsByDraftKey()
          .forEach((key, ids) ->
              ids.forEach(id -> keysById.computeIfAbsent(id, _ -> new ArrayList<>()).add(key)));
    }

    Result result = new Result(new HashMap<>(), new HashMap<>());
    for (RestrictionCheck.Finding finding : check.run(writes)) {
      // The entry of a local alias stands for the write to its entity.
      List<String> keys =
          finding
              .identityId()
              .map(id -> keysById.getOrDefault(id, List.of()))
              .orElse(List.of(finding.path().text()));
      Map<String, List<Note>> problems =
          finding.removesAccess() ? result.warnings() : result.refusals();
      keys.stream()
          .filter(draft::willWrite)
          .forEach(key -> problems.put(key, List.of(finding.problem())));
    }

    // identity/ selects the enforcements, but recovers them only if the run pauses anyway.
    Predicate<FullPath> isLeftOut =
        path ->
            selection.selects(path.text())
                && !draft.decisions().containsKey(path.text())
                && !draft.isDropped(path.text());
    for (String namespace : namespacesWithSelectedIdentityMount(selection, oldMounts)) {
      check
          .findMissingEnforcements(namespace, isLeftOut, writes)
          .forEach((path, problem) -> result.refusals().put(path.text(), List.of(problem)));
    }
    return result;
  }

  /** Returns the refusals of the writes that only a person may accept. */
  Map<String, List<Note>> findRisksNeedingReview(PlanDraft draft) throws IOException {
    Map<String, List<Note>> refusals = new HashMap<>();
    for (Map.Entry<String, Decision> each : draft.decisions().entrySet()) {
      List<Note> reasons = new ArrayList<>(each.getValue().risksNeedingReview());
      if (!reasons.isEmpty() && !check.isPolicyThatOnlyDenies(PlanDraft.pathOf(each.getKey()))) {
        reasons.add(ItemProblem.NEEDS_REVIEW.note());
        refusals.put(each.getKey(), reasons);
      }
    }
    return refusals;
  }

  private static PlannedWrites writesOf(PlanDraft draft, List<PlannedIdentities> identities) {
    Set<FullPath> paths = new HashSet<>();
    Set<FullPath> createdPaths = new HashSet<>();
    draft
        .decisions()
        .forEach((key, decision) -> {
          if (decision.writes()) {
            paths.add(PlanDraft.pathOf(key));
          }
          if (decision.action() == Decision.Action.ADD) {
            createdPaths.add(PlanDraft.pathOf(key));
          }
        });
    Set<String> keptIds =
        identities.stream()
            .filter(each -> each.snapshotForPause().isPresent())
            .flatMap(each -> each.writes().stream())
            .map(write -> write.item().id())
            .collect(Collectors.toSet());
    return new PlannedWrites(
        paths,
        createdPaths,
        draft.pauseContent().omittedStorageKeys(),
        identities.stream().flatMap(each -> each.writes().stream()).toList(),
        keptIds::contains);
  }
}
