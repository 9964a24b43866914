package vaultsnapshot.recovery.write.identity;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.recovery.apply.OwnChange;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.merge.Membership;
import vaultsnapshot.recovery.write.api.OwnAccess;

/**
 * Decides which requests the operator's own entity and groups need, so that the run keeps its
 * rights. Names don't show which policy matters, so the operator gains whatever is safe before
 * losing anything.
 */
final class OwnIdentities {
  private final OwnAccess access;
  private final List<IdentityEdit> ownEdits;
  private final Predicate<String> isRewritten;
  private final boolean rewritesPolicyOrLeavesGroup;

  /**
   * @param isRewritten whether the run writes the policy with this name
   */
  OwnIdentities(OwnAccess access, Collection<IdentityEdit> edits, Predicate<String> isRewritten) {
    this.access = access;
    this.isRewritten = isRewritten;
    this.ownEdits = edits.stream().filter(this::includes).toList();
    this.rewritesPolicyOrLeavesGroup =
        access.policies().stream().anyMatch(isRewritten)
            || edits.stream().flatMap(edit -> edit.links(false).stream()).anyMatch(this::isMember);
  }

  boolean includes(IdentityEdit edit) {
    return edit.expected().filter(access::mayInclude).isPresent();
  }

  boolean isMember(Membership link) {
    return access.includes(link.member());
  }

  boolean mayLoseRights() {
    return rewritesPolicyOrLeavesGroup || ownEdits.stream().anyMatch(IdentityEdit::losesPolicies);
  }

  /** Returns the policies to attach in an extra request, because the final list must wait. */
  Set<String> attachedFirst(IdentityEdit edit) {
    if (!includes(edit) || !edit.detached(isRewritten).isEmpty()) {
      return Set.of();
    }
    Set<String> safe = new TreeSet<>(edit.gainedPolicies());
    boolean waitsForOwnPolicy = safe.removeIf(isRewritten.and(access.policies()::contains));
    boolean isOneOfSeveralLosses =
        edit.losesPolicies()
            && (rewritesPolicyOrLeavesGroup
                || ownEdits.stream().filter(IdentityEdit::losesPolicies).count() > 1);
    return waitsForOwnPolicy || isOneOfSeveralLosses ? safe : Set.of();
  }

  /** Detaching first could leave the operator without the right to attach anything. */
  boolean swapsAtOnce(IdentityEdit edit, boolean isRenamed) {
    return includes(edit)
        && !yieldsToOwnGroup(edit)
        && (!edit.detached(isRewritten).isEmpty()
            || (!edit.gainedPolicies().isEmpty() && !isRenamed));
  }

  /**
   * A policy that moves between two of the operator's groups must be rewritten between their
   * writes, so only one of them can be in {@link Phase#OWN_GROUPS}.
   */
  private boolean yieldsToOwnGroup(IdentityEdit edit) {
    return ownEdits.stream()
        .anyMatch(other ->
            (movesPolicy(edit, other) && !onlySourceSwaps(edit, other))
                || (movesPolicy(other, edit) && onlySourceSwaps(other, edit)));
  }

  private boolean movesPolicy(IdentityEdit source, IdentityEdit target) {
    return !Collections.disjoint(source.detached(isRewritten), target.gainedPolicies());
  }

  /** Such a source needs the single request more, because the target has nothing to detach. */
  private boolean onlySourceSwaps(IdentityEdit source, IdentityEdit target) {
    return !source.gainedPolicies().isEmpty() && target.detached(isRewritten).isEmpty();
  }

  List<OwnChange> changes(IdentityEdit edit, Set<String> gained, Set<String> lost) {
    if (!includes(edit)) {
      return List.of();
    }
    return Stream.concat(
            gained.stream()
                .map(name -> new OwnChange(edit.id(), OwnChange.Kind.GAINS_POLICY, name)),
            lost.stream().map(name -> new OwnChange(edit.id(), OwnChange.Kind.LOSES_POLICY, name)))
        .toList();
  }

  List<OwnChange> changes(List<Membership> links, OwnChange.Kind kind) {
    return links.stream()
        .filter(this::isMember)
        .map(link -> new OwnChange(link.member(), kind, link.group()))
        .toList();
  }
}
