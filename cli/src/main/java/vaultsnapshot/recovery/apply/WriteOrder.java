package vaultsnapshot.recovery.apply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Sorts a plan's steps by {@link Phase}, and keeps the planner's order within each phase. It moves
 * steps to later phases, so that the operator's token keeps the permissions that it needs.
 *
 * <p>A step with a lockout risk, such as detaching a policy from the operator's group, goes last.
 * If another step depends on it, such as widening that policy, it goes just before that one.
 *
 * <p>A step that awaits a permission is deferred until after the steps that could restore it,
 * except in REVOKE_ACCESS, ROLE_POLICY_LISTS and MOUNT_MOVES, because every grant depends on those.
 * A policy's text also moves if it must follow a deferred access change or a detachment.
 */
final class WriteOrder {
  private static final Comparator<WriteStep> BY_PHASE_THEN_LOCKOUT_RISK =
      Comparator.comparing(WriteStep::phase).thenComparing(step -> step.lockoutRisk().isPresent());

  private final List<WriteStep> operatorPolicyListSteps;
  private final boolean defersAccessChange;

  private WriteOrder(List<WriteStep> steps) {
    operatorPolicyListSteps =
        steps.stream().filter(step -> step.phase() == Phase.OPERATOR_POLICY_LISTS).toList();
    defersAccessChange =
        steps.stream()
            .filter(step -> step.awaitsPermission() && step.changesAccess())
            .map(WriteStep::phase)
            .anyMatch(Set.of(Phase.PRECHECK, Phase.DATA, Phase.SYS_SETTINGS)::contains);
  }

  static List<WriteStep> sort(List<WriteStep> steps, TokenPolicies policies) {
    WriteOrder order = new WriteOrder(steps);
    List<WriteStep> sorted = new ArrayList<>(steps);
    // The sort is stable, so steps that move to one phase keep the order of their original phases.
    sorted.sort(BY_PHASE_THEN_LOCKOUT_RISK);
    sorted.replaceAll(step -> step.withPhase(order.adjustedPhase(step)));
    sorted.sort(BY_PHASE_THEN_LOCKOUT_RISK);
    // Delay the steps that could lock the operator out, starting with the last. Each moves to just
    // before the first grant that depends on it, and that grant may itself have been delayed.
    for (int i = sorted.size() - 1; i >= 0; i--) {
      if (sorted.get(i).lockoutRisk().isPresent()) {
        sorted.set(i, delayRiskyStep(sorted.get(i), sorted));
      }
    }
    sorted.sort(BY_PHASE_THEN_LOCKOUT_RISK);
    // If a step takes the token's last policy away, make it the very last write. That is only safe
    // for a step in the last phase, because nothing depends on those.
    Optional<WriteStep> lockoutStep = policies.findLockoutStep(sorted);
    if (lockoutStep.isPresent() && lockoutStep.get().phase() == Phase.OPERATOR_ACCESS_LOSS) {
      sorted.remove(lockoutStep.get());
      sorted.add(lockoutStep.get());
    }
    return List.copyOf(sorted);
  }

  private Phase adjustedPhase(WriteStep step) {
    if (step.phase() == Phase.POLICY_TEXTS) {
      return phaseOfPolicyText(step);
    }
    if (!step.awaitsPermission()) {
      return step.phase();
    }
    // A precheck counts as changing access if the change that it checks does. The deferred data
    // writes all move to one phase, because they can depend on each other.
    return switch (step.phase()) {
      case PRECHECK -> step.changesAccess() ? Phase.DEFERRED_DATA_EARLY : Phase.PRECHECK;
      case DATA, SYS_SETTINGS ->
          defersAccessChange ? Phase.DEFERRED_DATA_EARLY : Phase.DEFERRED_DATA_LATE;
      case OPERATOR_MEMBERSHIPS -> Phase.MEMBERSHIPS;
      default -> step.phase();
    };
  }

  private Phase phaseOfPolicyText(WriteStep policyStep) {
    AccessGain attachment = AccessGain.ofAttaching(policyStep.accessGain().widenedPoliciesAndIds());
    boolean getsAttachedToOperator =
        operatorPolicyListSteps.stream()
            .filter(step -> step.namespace().equals(policyStep.namespace()))
            .anyMatch(step -> step.accessGain().overlaps(attachment));
    if (getsAttachedToOperator) {
      // The text must be correct when the next phase attaches the policy.
      return Phase.POLICY_TEXTS;
    }
    // Policies follow the deferred access changes, unless the operator may need them for those.
    if (policyStep.awaitsPermission()
        || (defersAccessChange && !policyStep.mayGiveOperatorAccess())) {
      return Phase.DEFERRED_POLICY_TEXTS;
    }
    // If a step detaches this policy, its text must wait for that.
    return operatorPolicyListSteps.stream().anyMatch(policyStep::mustFollow)
        ? Phase.POLICY_TEXTS_AFTER_DETACH
        : Phase.POLICY_TEXTS;
  }

  private static WriteStep delayRiskyStep(WriteStep riskyStep, List<WriteStep> allSteps) {
    Optional<Phase> firstDependentPhase =
        allSteps.stream()
            .filter(step -> step.phase().compareTo(riskyStep.phase()) > 0)
            .filter(step ->
                step.mustFollow(riskyStep)
                    || (step.awaitsPermission() && riskyStep.mayGiveOperatorAccess()))
            .map(WriteStep::phase)
            .min(Comparator.naturalOrder());
    return riskyStep.withPhase(
        firstDependentPhase.map(Phase::previous).orElse(Phase.OPERATOR_ACCESS_LOSS));
  }
}
