package vaultsnapshot.cli.plan;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.FullPath;

/** Compares a fresh plan with the saved one that a reviewer has approved. */
public final class SavedPlanCheck {
  private final SavedPlan saved;
  private final Map<FullPath, SavedPlan.Listed> listed = new HashMap<>();
  private final Set<SavedPlan.Skipped> knownSkips;

  public SavedPlanCheck(SavedPlan saved) {
    this.saved = saved;
    this.knownSkips = new HashSet<>(saved.skipped());
    for (SavedPlan.Listed change : saved.changes()) {
      listed.put(new FullPath(change.path()), change);
      change
          .notes()
          .forEach(note -> knownSkips.add(new SavedPlan.Skipped(change.path(), note.code())));
    }
  }

  /**
   * Returns the paths of differences that the saved plan doesn't cover. The run must leave them
   * alone.
   */
  public Set<FullPath> findUnlisted(Plan fresh) {
    return Stream.concat(
            fresh.changes().stream()
                .filter(change -> !completesListedChange(change))
                .map(PlannedChange::path),
            fresh.failures().stream()
                .filter(skip -> skip.category() != Category.BLOCKER && isNew(skip))
                .map(Skip::path))
        .filter(path -> !listed.containsKey(path))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Returns why the saved plan can't be applied. A listed change that is in neither plan already
   * has its wanted state.
   *
   * @param fresh the plan for the whole request
   * @param limited the plan without the unlisted paths
   * @param isCompared false for a path whose mount was moved or disabled, and whose change
   *     therefore appears elsewhere
   */
  public List<Skip> findOutdated(
      Plan fresh,
      Plan limited,
      Predicate<FullPath> isCompared,
      Function<PlannedChange, String> macs) {
    Map<FullPath, Problem> found = new TreeMap<>();
    Set<FullPath> written =
        limited.changes().stream().map(PlannedChange::path).collect(Collectors.toSet());
    Set<FullPath> pending =
        fresh.changes().stream().map(PlannedChange::path).collect(Collectors.toSet());
    Set<FullPath> failing =
        fresh.failures().stream().filter(this::isNew).map(Skip::path).collect(Collectors.toSet());
    boolean hasUnlisted = !findUnlisted(fresh).isEmpty();
    for (FullPath path : listed.keySet()) {
      if (hasUnlisted
          && !written.contains(path)
          && (pending.contains(path)
              || !isCompared.test(path)
              || path.withFolders().stream().skip(1).anyMatch(failing::contains))) {
        found.put(path, Problem.NEEDS_UNLISTED_CHANGE);
      }
    }
    for (PlannedChange change : limited.changes()) {
      if (!completesListedChange(change)) {
        compare(change, macs).ifPresent(problem -> found.put(change.path(), problem));
      }
    }
    for (Skip skip : limited.skipped()) {
      SavedPlan.Listed approved = listed.get(skip.path());
      if (approved != null && isNew(skip) && prevents(skip, approved)) {
        found.putIfAbsent(skip.path(), Problem.CHANGED_SINCE_SAVED);
      }
    }
    limited.notices().stream()
        .filter(this::isUnreviewedMount)
        .forEach(notice -> found.put(notice.paths().getFirst(), Problem.CHANGED_SINCE_SAVED));
    return found.entrySet().stream()
        .map(each -> new Skip(each.getKey(), Category.BLOCKER, each.getValue().note()))
        .toList();
  }

  private Optional<Problem> compare(PlannedChange change, Function<PlannedChange, String> macs) {
    SavedPlan.Listed approved = listed.get(change.path());
    if (approved == null) {
      return Optional.of(Problem.NOT_IN_SAVED_PLAN);
    }
    // The values of notes aren't compared: counts of leases and secret IDs change all the time.
    boolean isSame =
        approved.mac().equals(macs.apply(change))
            && approved.action() == change.action()
            && approved.access() == change.access().isPresent()
            && (approved.irreversible() || !change.isIrreversible())
            && approved.fields().equals(change.fields().stream().map(PlanJson::field).toList())
            && change.sideEffects().allMatch(effect -> isKnown(change.path(), effect));
    if (!isSame) {
      return Optional.of(Problem.CHANGED_SINCE_SAVED);
    }
    return change.pause() && !approved.pause()
        ? Optional.of(Problem.NEEDS_NEW_PAUSE)
        : Optional.empty();
  }

  private static boolean prevents(Skip skip, SavedPlan.Listed approved) {
    return switch (skip.category()) {
      case CONFLICT, FAILED, NEEDS_REPAIR, ABSENT, KEPT -> true;
      // Somebody has recreated the item with a different password.
      case OMITTED ->
          approved.action() == PlannedChange.Action.CREATE
              && skip.reasons().stream().anyMatch(note -> note.is(Reason.KEPT_CREDENTIALS));
      case BLOCKER, ADDED -> false;
    };
  }

  /**
   * A different mount at the same path can have different readers. An interrupted run can have
   * enabled it.
   */
  private boolean isUnreviewedMount(Note notice) {
    return (notice.is(Notice.ENABLES_ENGINE) || notice.is(Notice.DIFFERENT_ENGINE))
        && Stream.of(notice.code(), Notice.ENABLES_ENGINE)
            .noneMatch(code ->
                saved
                    .notices()
                    .contains(
                        new SavedPlan.Noted(
                            PlanJson.label(code), List.of(notice.paths().getFirst().text()))));
  }

  private boolean completesListedChange(PlannedChange change) {
    return change.isFollowUp()
        && change.path().withFolders().stream().anyMatch(listed::containsKey);
  }

  private boolean isNew(Skip skip) {
    return !skip.reasons().stream().allMatch(note -> isKnown(skip.path(), note.code()));
  }

  private boolean isKnown(FullPath path, Note.Code code) {
    return knownSkips.contains(new SavedPlan.Skipped(path.text(), PlanJson.label(code)));
  }
}
