package vaultsnapshot.recovery.merge;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/**
 * Merges which entities and groups belong to which groups, one membership at a time. A membership
 * links two IDs. It is left out if one of them is excluded, or doesn't exist afterwards.
 */
final class MembershipMerge {
  private final IdentityDraft draft;
  private final Choice choice;

  /** The new members of each group, and its new parents. A group can have thousands. */
  private final Map<String, Set<String>> members = new HashMap<>();

  private final Map<String, Set<String>> parents = new HashMap<>();

  /**
   * @param isNested whether the member is a group. Such a member stores the link itself, and
   *     otherwise the group does
   */
  private record Membership(String group, String member, boolean isNested) {
    String holder() {
      return isNested ? member : group;
    }

    String other() {
      return isNested ? group : member;
    }
  }

  MembershipMerge(IdentityDraft draft, Choice choice) {
    this.draft = draft;
    this.choice = choice;
  }

  void run() {
    Set<Membership> from = membershipsIn(draft.from);
    Set<Membership> to = membershipsIn(draft.to);
    Set<Membership> now = membershipsIn(draft.now);
    forgetDeletedParents();
    for (Membership link : now) {
      if (to.contains(link) && !from.contains(link)) {
        revertAddition(link);
      }
    }
    for (Membership link : from) {
      if (!to.contains(link) && !now.contains(link)) {
        revertRemoval(link);
      }
    }
    members.forEach((group, ids) -> draft.change(group, each -> each.withMembers(ids)));
    parents.forEach((group, ids) -> draft.change(group, each -> each.withParents(ids)));
  }

  /** If such a parent comes back, only the memberships that are put back may come with it. */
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

  /** Takes out a membership that the accident has added. */
  private void revertAddition(Membership link) {
    boolean hasOldGroup = draft.from.get(link.group()).isPresent();
    boolean hasOldHolder = draft.from.get(link.holder()).isPresent();
    // A group that the accident has added stays, with its entities.
    if ((!hasOldGroup && !hasOldHolder) || draft.isRemoved(link.holder())) {
      return;
    }
    boolean isChosen =
        wants(link.holder())
            || (hasOldGroup && wants(link.group()))
            || draft.isRemoved(link.other());
    if (!isChosen || excludes(link.holder())) {
      return;
    }
    if (excludes(link.other())) {
      leaveOut(link.holder(), link.other());
    } else {
      linksOf(link).remove(link.other());
    }
  }

  /** Puts back a membership that the accident has removed. What comes back implies its own. */
  private void revertRemoval(Membership link) {
    boolean isImplied = draft.wasDeleted(link.other()) && wants(link.other());
    if (!wants(link.holder()) && !isImplied) {
      return;
    }
    if (isGoneOrExcluded(link.holder()) || isGoneOrExcluded(link.other())) {
      if (!isGoneOrExcluded(link.holder())) {
        leaveOut(link.holder(), link.other());
      } else if (isImplied && !isGoneOrExcluded(link.other())) {
        leaveOut(link.other(), link.holder());
      }
    } else if (link.isNested() && isInside(link.group(), link.member())) {
      draft.leave(link.member(), Reason.CYCLE, List.of(draft.presentPathOf(link.group())));
    } else {
      linksOf(link).add(link.other());
    }
  }

  private void leaveOut(String id, String otherEnd) {
    draft.leave(id, Reason.LINK_LEFT_OUT, List.of(draft.refOf(otherEnd).path().text()));
  }

  private boolean isGoneOrExcluded(String id) {
    return draft.get(id).isEmpty() || excludes(id);
  }

  /** Returns whether a group is another one, or a member of it through any groups between. */
  private boolean isInside(String group, String outer) {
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
    return seen.contains(outer);
  }

  /** Returns the IDs that the holder of a link will store. */
  private Set<String> linksOf(Membership link) {
    Function<Identity, List<String>> stored =
        link.isNested() ? Identity::parents : Identity::members;
    return (link.isNested() ? parents : members)
        .computeIfAbsent(
            link.holder(), id -> new LinkedHashSet<>(stored.apply(draft.get(id).orElseThrow())));
  }

  private boolean wants(String id) {
    return choice.wants(draft.refOf(id));
  }

  private boolean excludes(String id) {
    return choice.excludes(draft.refOf(id));
  }

  /** A group goes on naming a parent that was deleted. That is no membership. */
  private static Set<Membership> membershipsIn(IdentityStore store) {
    Set<Membership> links = new LinkedHashSet<>();
    for (Identity group : store.all()) {
      group.members().forEach(entity -> links.add(new Membership(group.id(), entity, false)));
      group.parents().forEach(parent -> links.add(new Membership(parent, group.id(), true)));
    }
    links.removeIf(link -> store.get(link.other()).isEmpty());
    return links;
  }
}
