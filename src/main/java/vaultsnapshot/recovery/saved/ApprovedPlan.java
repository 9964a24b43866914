package vaultsnapshot.recovery.saved;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A saved plan as its reviewer has seen it. It limits what a later run may write, and is never a
 * source of values.
 *
 * @param macs for each change, a MAC of the state that it replaces. The file doesn't contain those
 *     states
 * @param excludedInRequest the exclusions that the planner itself applies
 */
public record ApprovedPlan(
    Plan plan,
    Map<FullPath, String> macs,
    Set<FullPath> excluded,
    Set<FullPath> excludedInRequest,
    Optional<String> excludedMac) {

  /** Returns whether version 0.3.0 saved it, which had no MAC for exclusions, and fewer notes. */
  public boolean isLegacy() {
    return excludedMac.isEmpty();
  }

  /**
   * Fails if someone has edited the exclusions: the file could otherwise show a path as excluded
   * although the plan writes it.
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
   * Returns whether a version before 0.5 saved it, which didn't list the bindings of created roles.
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
