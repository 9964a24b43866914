package vaultsnapshot.recovery.saved;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A plan that was saved to a file, as its reviewer has seen it. It only limits what a later run may
 * write. The values to write never come from the file.
 *
 * @param macs for each change's path, a MAC of the item's state that the change replaces. The file
 *     doesn't contain those states
 * @param excludedInRequest the excluded paths that are part of the saved request, and that the
 *     planner therefore applies itself
 */
public record ApprovedPlan(
    Plan plan,
    Map<FullPath, String> macs,
    Set<FullPath> excluded,
    Set<FullPath> excludedInRequest,
    Optional<String> excludedMac) {

  /**
   * Returns whether version 0.3.0 of the CLI saved the plan. Such a file has no MAC of its excluded
   * paths, and lacks some kinds of note.
   */
  public boolean isLegacy() {
    return excludedMac.isEmpty();
  }

  /**
   * Fails if someone has edited the file's list of excluded paths. An edited file could show a path
   * as excluded although the plan writes it.
   */
  void requireIntactExclusions(PlanMacs keyed) throws InvalidInputException {
    if (isLegacy()
        ? excludesListedChange()
        : !excludedMac.orElseThrow().equals(keyed.ofExclusions(excluded))
            && !predatesBindings(keyed)) {
      throw new InvalidInputException(
          "--plan",
          "the file's 'excluded' list or its 'request' was edited, which can't change what the plan writes. To leave out a path, create a new plan with --exclude PATH --out FILE. Nothing was changed.");
    }
  }

  /**
   * Returns whether a CLI version before 0.5 saved the plan. Such a file doesn't list the bindings
   * of the roles that it creates, which are the fields that limit who may log in or what a role may
   * issue.
   */
  boolean predatesBindings(PlanMacs keyed) {
    return isLegacy()
        || excludedMac.orElseThrow().equals(keyed.ofExclusionsWithoutBindings(excluded));
  }

  private boolean excludesListedChange() {
    return plan.changes().stream()
        .anyMatch(change ->
            change.path().withFolders().stream().anyMatch(excluded::contains)
                || (change.has(SideEffect.WHOLE_MOUNT)
                    && excluded.stream()
                        .anyMatch(path ->
                            change.path().contains(path) && !excludedInRequest.contains(path))));
  }
}
