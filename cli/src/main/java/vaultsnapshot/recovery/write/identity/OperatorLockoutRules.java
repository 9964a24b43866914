package vaultsnapshot.recovery.write.identity;

import static vaultsnapshot.recovery.apply.OperatorAccessChange.Kind.GAINS_POLICY;
import static vaultsnapshot.recovery.apply.OperatorAccessChange.Kind.LOSES_POLICY;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import vaultsnapshot.recovery.apply.OperatorAccessChange;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.merge.Membership;
import vaultsnapshot.recovery.write.api.OperatorAccess;

/**
 * Decides which extra or early requests the operator's own entity and groups need, so that the
 * operator (the user who runs the command) keeps the permissions to finish the run. It is unknown
 * which policies the run depends on, so the operator gains every policy that is safe to grant
 * before losing any.
 *
 * <p>Normally, one request detaches the policies whose text the run rewrites, and a later one
 * writes the final list and the name. An early request can attach some policies before that, or, if
 * there are none to attach early, swap in the final list.
 */
final class OperatorLockoutRules {
  private final OperatorAccess access;
  private final List<IdentityEdit> affectingEdits;
  private final Predicate<String> isRewritten; // Whether the run writes the named ACL policy.
  private final boolean hasIndirectLoss;

  OperatorLockoutRules(
      OperatorAccess access, Collection<IdentityEdit> edits, Predicate<String> isRewritten) {
    this.access = access;
    this.isRewritten = isRewritten;
    this.affectingEdits = edits.stream().filter(this::mayAffectOperator).toList();
    boolean rewritesOperatorPolicy = access.policies().stream().anyMatch(isRewritten);
    boolean leavesGroup =
        edits.stream()
            .flatMap(edit -> edit.lostMemberships().stream())
            .anyMatch(this::isOperatorMembership);
    this.hasIndirectLoss = rewritesOperatorPolicy || leavesGroup;
  }

  boolean mayAffectOperator(IdentityEdit edit) {
    return edit.identityAtPlan().filter(access::mayHaveEntityOrGroup).isPresent();
  }

  boolean isOperatorMembership(Membership membership) {
    return access.hasEntityOrGroup(membership.memberId());
  }

  boolean mayLoseAccess() {
    return hasIndirectLoss || affectingEdits.stream().anyMatch(IdentityEdit::losesPolicies);
  }

  /** Returns the policies that can't wait for the final list, or none if no request is needed. */
  Set<String> policiesToAttachEarly(IdentityEdit edit) {
    if (!mayAffectOperator(edit) || losesRewrittenPolicy(edit)) {
      return Set.of(); // For an edit that must detach, swapsPoliciesAtOnce decides.
    }
    // The rewrite of an operator's policy may be delayed, and attaching that policy waits for it.
    Predicate<String> mustWait = isRewritten.and(access.policies()::contains);
    boolean hasPolicyThatMustWait = edit.gainedPolicies().stream().anyMatch(mustWait);
    Set<String> safePolicies = new TreeSet<>(edit.gainedPolicies());
    safePolicies.removeIf(mustWait);

    // Of several losses, the first could remove the permission to write the others.
    long editsThatLosePolicies =
        affectingEdits.stream().filter(IdentityEdit::losesPolicies).count();
    boolean hasOtherLosses = hasIndirectLoss || editsThatLosePolicies > 1;
    boolean isOneOfSeveralLosses = edit.losesPolicies() && hasOtherLosses;
    return hasPolicyThatMustWait || isOneOfSeveralLosses ? safePolicies : Set.of();
  }

  /** One request is safer, because detaching first could remove the permission to attach. */
  boolean swapsPoliciesAtOnce(IdentityEdit edit, boolean isRenamed) {
    if (!mayAffectOperator(edit) || otherGroupGoesFirst(edit)) {
      return false;
    }
    // A rename needs the later request anyway, because the new name may not be free yet.
    boolean gainsUnderSameName = gainsPolicies(edit) && !isRenamed;
    return losesRewrittenPolicy(edit) || gainsUnderSameName;
  }

  /**
   * Returns whether this group must leave the early policy update to another of the operator's
   * groups. If a policy moves between two such groups, its text must be rewritten after one group
   * loses it and before the other gains it, so only one of the two can be written in {@link
   * Phase#OPERATOR_POLICY_LISTS}.
   */
  private boolean otherGroupGoesFirst(IdentityEdit edit) {
    for (IdentityEdit other : affectingEdits) {
      boolean yieldsToTarget = movesPolicy(edit, other) && !sourceGoesFirst(edit, other);
      boolean yieldsToSource = movesPolicy(other, edit) && sourceGoesFirst(other, edit);
      if (yieldsToTarget || yieldsToSource) {
        return true;
      }
    }
    return false;
  }

  private boolean movesPolicy(IdentityEdit source, IdentityEdit target) {
    return !Collections.disjoint(
        source.lostRewrittenPolicies(isRewritten), target.gainedPolicies());
  }

  /**
   * The source needs the early request only if it gains policies. Even then, a target that must
   * detach some takes priority, because it would otherwise lose them before it gains any.
   */
  private boolean sourceGoesFirst(IdentityEdit source, IdentityEdit target) {
    return gainsPolicies(source) && !losesRewrittenPolicy(target);
  }

  private static boolean gainsPolicies(IdentityEdit edit) {
    return !edit.gainedPolicies().isEmpty();
  }

  private boolean losesRewrittenPolicy(IdentityEdit edit) {
    return !edit.lostRewrittenPolicies(isRewritten).isEmpty();
  }

  List<OperatorAccessChange> operatorChanges(
      IdentityEdit edit, Set<String> gained, Set<String> lost) {
    if (!mayAffectOperator(edit)) {
      return List.of();
    }
    List<OperatorAccessChange> changes = new ArrayList<>();
    gained.forEach(name -> changes.add(new OperatorAccessChange(edit.id(), GAINS_POLICY, name)));
    lost.forEach(name -> changes.add(new OperatorAccessChange(edit.id(), LOSES_POLICY, name)));
    return changes;
  }

  List<OperatorAccessChange> operatorChanges(
      List<Membership> memberships, OperatorAccessChange.Kind kind) {
    return memberships.stream()
        .filter(this::isOperatorMembership)
        .map(membership ->
            new OperatorAccessChange(membership.memberId(), kind, membership.groupId()))
        .toList();
  }
}
