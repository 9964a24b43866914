package vaultsnapshot.recovery.merge;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Merges which entities and groups belong to which groups, one membership at a time. A membership
 * isn't reverted if its group or its member is excluded, or won't exist after the merge.
 *
 * <p>Vault stores each membership on one side only. That side is the <i>storing group</i>, and the
 * other is the <i>referenced</i> one. For "ann is in dev", dev stores a reference to ann. For the
 * subgroup in "dev is in staff", dev stores a reference to staff.
 */
final class MembershipMerge {
  private final IdentityDraft draft;
  private final UndoSelection selection;
  private final UndoMode mode;
  private final Predicate<PolicyName> isDenyingPolicy;

  /**
   * The merged member entity IDs of each changed group, by group ID. The next field holds the
   * merged parent IDs. Both are applied once at the end, because a group can have thousands of
   * members.
   */
  private final Map<String, Set<String>> members = new HashMap<>();

  private final Map<String, Set<String>> parents = new HashMap<>();

  /** The memberships in the running cluster, except those that the merge removes. */
  private final Set<Membership> staying;

  MembershipMerge(
      IdentityDraft draft,
      UndoSelection selection,
      UndoMode mode,
      Predicate<PolicyName> isDenyingPolicy) {
    this.draft = draft;
    this.selection = selection;
    this.mode = mode;
    this.isDenyingPolicy = isDenyingPolicy;
    this.staying = Membership.allIn(draft.now);
  }

  void run() {
    Set<Membership> from = Membership.allIn(draft.before);
    Set<Membership> to = Membership.allIn(draft.after);
    Set<Membership> now = new LinkedHashSet<>(staying);
    forgetDeletedParents();
    for (Membership link : now) {
      if (draft.options.overwrites() && to.contains(link) && !from.contains(link)) {
        revertAddition(link);
      }
    }
    for (Membership link : from) {
      if (!to.contains(link) && !now.contains(link)) {
        revertRemoval(link);
      }
    }
    // What a group denies depends on its merged parents, so these come last.
    keepDenials(now.stream().filter(this::isRemovedFromNewIdentity).toList());

    members.forEach((group, ids) -> draft.change(group, each -> each.withMembers(ids)));
    parents.forEach((group, ids) -> draft.change(group, each -> each.withParents(ids)));
  }

  /**
   * Removes the ID of a deleted group from its former subgroups, where Vault has left it, if the
   * group is being recovered. Otherwise the group would regain all those subgroups, instead of only
   * the memberships that the merge reverts.
   */
  private void forgetDeletedParents() {
    for (Identity group : draft.now.all()) {
      for (String parent : group.parents()) {
        if (draft.now.get(parent).isEmpty()
            && draft.get(parent).isPresent()
            && !draft.isRemoved(group.id())) {
          linksOf(new Membership(parent, group.id(), true)).remove(parent);
        }
      }
    }
  }

  /** Removes a membership that the incident has added. */
  private void revertAddition(Membership link) {
    String storingId = link.storingGroupId();
    String referencedId = link.referencedId();
    if (staysInAddedGroup(link) || draft.isRemoved(storingId)) {
      return;
    }
    boolean isChosen =
        wants(storingId)
            || (existedBefore(link.group()) && wants(link.group()))
            || draft.isRemoved(referencedId);
    if (!isChosen || selection.excludes(draft.refOf(storingId))) {
      return;
    }

    if (isExcludedOrUnwritable(referencedId)) {
      reportLeftOut(storingId, referencedId);
    } else {
      linksOf(link).remove(referencedId);
      staying.remove(link);
    }
  }

  /**
   * Returns whether a membership is part of a group that the incident added. Such a group is kept,
   * and so are its member entities and its added subgroups.
   */
  private boolean staysInAddedGroup(Membership link) {
    return !existedBefore(link.group())
        && !existedBefore(link.storingGroupId())
        && !isDroppedWithRemovedIdentity(link);
  }

  /**
   * Returns whether an added group loses a membership, because the merge removes the referenced
   * side. That happens only if the incident is an earlier {@code recover} or {@code undo}.
   */
  private boolean isDroppedWithRemovedIdentity(Membership link) {
    if (!mode.revertsEarlierRun() || !draft.isRemoved(link.referencedId())) {
      return false;
    }
    if (!link.isNested()) {
      return true;
    }
    // A subgroup never leaves a parent with a denying policy. The plan then refuses to remove the
    // parent.
    List<Identity> parent = draft.now.get(link.group()).stream().toList();
    return draft.now.policiesOfGroups(parent).stream().noneMatch(isDenyingPolicy);
  }

  /** Returns whether the merge removes a current membership, but keeps its new member or group. */
  private boolean isRemovedFromNewIdentity(Membership link) {
    return !staying.contains(link)
        && !draft.isRemoved(link.referencedId())
        && (isAddedAndKept(link.member()) || isAddedAndKept(link.group()));
  }

  private boolean existedBefore(String id) {
    return draft.before.get(id).isPresent();
  }

  private boolean isAddedAndKept(String id) {
    return !existedBefore(id) && !draft.isRemoved(id);
  }

  /**
   * Puts back those removed memberships that impose a deny rule. For example, an earlier run
   * recovered the entity ann and put her into the group contractors, which denies a path. Reverting
   * that run keeps ann and her grants, so she must stay in contractors.
   *
   * <p>This repeats, because a kept parent passes its denial to the groups below it.
   */
  private void keepDenials(List<Membership> removed) {
    List<Membership> stillRemoved = new ArrayList<>(removed);
    boolean keptAny = true;
    while (keptAny) {
      keptAny = false;
      for (Iterator<Membership> links = stillRemoved.iterator(); links.hasNext(); ) {
        Membership link = links.next();
        if (imposesDenial(link) && !wouldFormCycle(link)) {
          keepInDenyingGroup(link);
          links.remove();
          keptAny = true;
        }
      }
    }
  }

  /** Returns whether the member would lose a denying policy without this membership. */
  private boolean imposesDenial(Membership link) {
    Set<PolicyName> lost = policiesWithInherited(link.group());
    if (!isAddedAndKept(link.member())) {
      // An old subgroup must not keep a new parent's grants for a denial that it has anyway.
      lost.removeAll(policiesWithInherited(link.member()));
    }
    return lost.stream().anyMatch(isDenyingPolicy);
  }

  private void keepInDenyingGroup(Membership link) {
    linksOf(link).add(link.referencedId());
    draft.reportUnreverted(
        link.member(),
        MergeSkipReason.KEPT_IN_DENYING_GROUP,
        List.of(draft.refOf(link.group()).path().text()));
  }

  /**
   * Restores a membership that the incident has removed. This includes the memberships of a deleted
   * entity or group that is being recovered.
   */
  private void revertRemoval(Membership link) {
    if (isChosenAndExists(link.storingGroupId())) {
      revertRemovalFor(link, link.storingGroupId(), link.referencedId());
    } else if (isChosenAndExists(link.referencedId())) {
      revertRemovalFor(link, link.referencedId(), link.storingGroupId());
    }
  }

  private void revertRemovalFor(Membership link, String selectedId, String oppositeId) {
    if (draft.get(oppositeId).isEmpty() || isExcludedOrUnwritable(oppositeId)) {
      reportUnavailableSide(link, selectedId, oppositeId);
      return;
    }
    boolean isRequested =
        (isPartOf(link, selectedId) && draft.options.overwrites())
            || selectionIncludesMemberships(selectedId)
            || selectionIncludesMemberships(oppositeId);
    if (!isRequested) {
      return;
    }
    if (link.isNested() && wouldFormCycle(link)) {
      draft.reportUnreverted(
          link.member(), MergeSkipReason.CYCLE, List.of(draft.currentPathOf(link.group())));
      return;
    }

    linksOf(link).add(link.referencedId());
    draft.forceMembershipWrite(link);
    if (draft.isRecreated(oppositeId)) {
      draft.reportUnreverted(
          selectedId, MergeSkipReason.LINKED_TO_COPY, List.of(draft.currentPathOf(oppositeId)));
    }
  }

  /** Reports a membership whose opposite side is gone, excluded or can't be written. */
  private void reportUnavailableSide(Membership link, String selectedId, String oppositeId) {
    // Another entity or group may have taken the name of a side that is gone. That doesn't matter
    // if an exclusion or a conflict already explains the missing membership.
    boolean isExplained = isExcludedOrUnwritable(oppositeId) || draft.hasFailure(oppositeId);
    Optional<Identity> namesake = isExplained ? Optional.empty() : draft.namesakeOf(oppositeId);
    if (namesake.isPresent()) {
      reportNamesake(selectedId, link.withIds(Map.of(oppositeId, namesake.get().id())));
    } else if (isPartOf(link, selectedId) || selectionIncludesMemberships(selectedId)) {
      reportLeftOut(selectedId, oppositeId);
    }
  }

  /**
   * Returns whether a membership counts as part of one of its sides. An entity's is part of its
   * group alone. A subgroup's is part of both: Vault stores it in the subgroup, but the API shows
   * and edits it on the parent.
   */
  private static boolean isPartOf(Membership link, String sideId) {
    return link.isNested() || sideId.equals(link.storingGroupId());
  }

  /**
   * Returns whether the user's selection of this entity or group includes its old memberships. It
   * does if the incident deleted it. When overwriting, it also does for a recreated copy, which an
   * interrupted run may have left without its memberships.
   */
  private boolean selectionIncludesMemberships(String id) {
    return wants(id)
        && (draft.wasDeleted(id) || (draft.isRecreated(id) && draft.options.overwrites()));
  }

  private boolean isChosenAndExists(String id) {
    return wants(id) && draft.get(id).isPresent();
  }

  /**
   * Reports a membership whose group or member was replaced by a different one with the same name,
   * because only the user can decide whether it still applies.
   */
  private void reportNamesake(String selectedId, Membership link) {
    if (!staying.contains(link)) {
      String namesake = selectedId.equals(link.group()) ? link.member() : link.group();
      draft.reportUnreverted(
          selectedId,
          MergeSkipReason.LINK_TO_NAMESAKE,
          Stream.of(namesake, link.group(), link.member())
              .map(id -> draft.pathOf(draft.get(id).orElseThrow().path()).text())
              .toList());
    }
  }

  private void reportLeftOut(String id, String otherEnd) {
    draft.reportUnreverted(
        id, MergeSkipReason.LINK_LEFT_OUT, List.of(draft.refOf(otherEnd).path().text()));
  }

  /** Returns whether the membership's group is its member, or is directly or indirectly in it. */
  private boolean wouldFormCycle(Membership link) {
    return withAncestors(link.group()).contains(link.member());
  }

  private Set<PolicyName> policiesWithInherited(String group) {
    return withAncestors(group).stream()
        .flatMap(id -> draft.get(id).stream())
        .flatMap(each -> each.policies().stream())
        .map(PolicyName::new)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private Set<String> withAncestors(String group) {
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(group));
    while (!open.isEmpty()) {
      String id = open.remove();
      if (seen.add(id)) {
        open.addAll(
            parents.containsKey(id)
                ? parents.get(id)
                : draft.get(id).map(Identity::parents).orElse(List.of()));
      }
    }
    return seen;
  }

  /** Returns the mutable set of parent or member IDs in the group that stores this membership. */
  private Set<String> linksOf(Membership link) {
    Function<Identity, List<String>> stored =
        link.isNested() ? Identity::parents : Identity::members;
    return (link.isNested() ? parents : members)
        .computeIfAbsent(
            link.storingGroupId(),
            id -> new LinkedHashSet<>(stored.apply(draft.get(id).orElseThrow())));
  }

  private boolean wants(String id) {
    return selection.wants(draft.refOf(id));
  }

  private boolean isExcludedOrUnwritable(String id) {
    return selection.isExcludedOrUnwritable(draft.refOf(id));
  }
}
