package vaultsnapshot.recovery.apply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Sorts a plan's steps by phase, and keeps the planner's order within each phase. Two kinds of step
 * move to a later phase, so that the operator's token keeps the permissions that the remaining
 * writes need.
 *
 * <p>A step that could take permissions from that token is delayed to the end, or until just before
 * the first step whose grant of access is only safe after it.
 *
 * <p>A step that the token isn't allowed to write yet follows the steps that could return its
 * permissions. Removals of access, changes to only a role's policies, and mount moves never wait
 * for this reason, because every grant depends on them.
 */
final class WriteOrder {
  private static final Comparator<WriteStep> BY_PHASE_THEN_LOCKOUT_RISK =
      Comparator.comparing(WriteStep::phase).thenComparing(step -> step.lockoutRisk().isPresent());

  private final List<WriteStep> operatorGroupSteps;
  private final boolean defersAccess;

  private WriteOrder(List<WriteStep> steps) {
    operatorGroupSteps =
        steps.stream().filter(step -> step.phase() == Phase.OPERATOR_POLICIES).toList();
    defersAccess =
        steps.stream()
            .filter(step -> step.isDeniedAtStart() && step.changesAccess())
            .map(WriteStep::phase)
            .anyMatch(Set.of(Phase.CHECK_UNCHANGED, Phase.DATA, Phase.SYSTEM)::contains);
  }

  static List<WriteStep> sort(List<WriteStep> steps, PolicySources sources) {
    WriteOrder order = new WriteOrder(steps);
    List<WriteStep> sortedSteps = new ArrayList<>(steps);
    // Sort once before steps are moved to later phases, so that steps that end up in the same phase
    // keep the order of their original phases.
    sortedSteps.sort(BY_PHASE_THEN_LOCKOUT_RISK);
    sortedSteps.replaceAll(step -> step.withPhase(order.earliestPhase(step)));
    sortedSteps.sort(BY_PHASE_THEN_LOCKOUT_RISK);
    // Delay the steps that could lock the operator out, starting with the last. Each moves to just
    // before the first grant that depends on it, and that grant may itself have been delayed.
    for (int i = sortedSteps.size() - 1; i >= 0; i--) {
      if (sortedSteps.get(i).lockoutRisk().isPresent()) {
        sortedSteps.set(i, delayRiskyStep(sortedSteps.get(i), sortedSteps));
      }
    }
    sortedSteps.sort(BY_PHASE_THEN_LOCKOUT_RISK);
    // If a step takes the token's last policy away, make it the very last write. That is only safe
    // for a step in the last phase, because nothing depends on those.
    Optional<WriteStep> lockoutStep = sources.findLockoutStep(sortedSteps);
    if (lockoutStep.isPresent() && lockoutStep.get().phase() == Phase.OPERATOR_ACCESS_LOSS) {
      sortedSteps.remove(lockoutStep.get());
      sortedSteps.add(lockoutStep.get());
    }
    return List.copyOf(sortedSteps);
  }

  private Phase earliestPhase(WriteStep step) {
    if (step.phase() == Phase.POLICIES) {
      return phaseOfPolicy(step);
    }
    if (!step.isDeniedAtStart()) {
      return step.phase();
    }
    return switch (step.phase()) {
      case CHECK_UNCHANGED -> step.changesAccess() ? Phase.DEFERRED_ACCESS : Phase.CHECK_UNCHANGED;
      case DATA, SYSTEM -> defersAccess ? Phase.DEFERRED_ACCESS : Phase.DEFERRED_DATA;
      case OPERATOR_MEMBERSHIPS -> Phase.MEMBERSHIPS;
      default -> step.phase();
    };
  }

  private Phase phaseOfPolicy(WriteStep policyStep) {
    AccessGain attachment = AccessGain.ofAttached(policyStep.accessGain().widenedNames());
    if (operatorGroupSteps.stream()
        .anyMatch(groupStep ->
            groupStep.namespace().equals(policyStep.namespace())
                && groupStep.accessGain().overlaps(attachment))) {
      return Phase.POLICIES;
    }
    if (policyStep.isDeniedAtStart() || (defersAccess && !policyStep.mayRestoreOperatorAccess())) {
      return Phase.DEFERRED_POLICIES;
    }
    return operatorGroupSteps.stream().anyMatch(policyStep::dependsOn)
        ? Phase.DETACHED_POLICIES
        : Phase.POLICIES;
  }

  private static WriteStep delayRiskyStep(WriteStep riskyStep, List<WriteStep> allSteps) {
    return riskyStep.withPhase(
        allSteps.stream()
            .filter(otherStep -> otherStep.phase().compareTo(riskyStep.phase()) > 0)
            .filter(otherStep ->
                otherStep.dependsOn(riskyStep)
                    || (otherStep.isDeniedAtStart() && riskyStep.mayRestoreOperatorAccess()))
            .map(WriteStep::phase)
            .min(Comparator.naturalOrder())
            .map(new TreeSet<>(List.of(Phase.values()))::lower)
            .orElse(Phase.OPERATOR_ACCESS_LOSS));
  }
}
