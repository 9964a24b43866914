package vaultsnapshot.recovery.recover.identity;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.recover.identity.ConflictFreeMerge.MergeOutcome;
import vaultsnapshot.recovery.snapshot.items.Identity;

/**
 * Tells what a merge adds to each <em>copy</em>, an existing entity or group that stands in for a
 * deleted one, and whether an interrupted run explains that the copy lacks it. The copy may be
 * someone's newer work instead, which lacks it on purpose.
 */
final class Copies {
  private final MergeOutcome merge;
  private final Set<String> copyIds;

  /** The groups whose members the user has chosen to overwrite, whether or not they are copies. */
  private final Set<String> overwrittenIds;

  Copies(MergeOutcome merge, Collection<Identity> requested) {
    this.merge = merge;
    this.copyIds = Set.copyOf(merge.merged().recreatedIdByOriginalId().values());
    this.overwrittenIds =
        requested.stream()
            .filter(_ -> merge.options().overwritesExisting())
            .map(merge.merged()::idAfterMerge)
            .collect(Collectors.toSet());
  }

  /** A link to an entity or group that this run creates doesn't count: its own entry shows it. */
  boolean isUnfinished(Identity original) {
    return gainsAlias(original) || !gainedLinksOf(original).isEmpty();
  }

  /** Returns whether only a person can tell if the original's copy should get what it lacks. */
  boolean mayBeNewerWork(Identity original) {
    Optional<Identity> copy = findCopy(original);
    if (copy.isEmpty()) {
      return false;
    }
    List<Identity> links = gainedLinksOf(original);
    if (!original.isEntity()) {
      // Only another copy, as yet unused, shows that one run created both.
      return !overwrittenIds.contains(copy.get().id())
          && links.stream()
              .anyMatch(
                  other -> !copyIds.contains(other.id()) || isInUse(memberOf(copy.get(), other)));
    }
    if (isInUse(copy.get())) {
      return links.stream().anyMatch(group -> !overwrittenIds.contains(group.id()));
    }
    boolean isBlank = copy.get().policies().isEmpty() && copy.get().metadata().isEmpty();
    return isBlank
        && (gainsAlias(original) || (!links.isEmpty() && !merge.options().overwritesExisting()));
  }

  /**
   * Returns whether someone can log in as this entity, or as a member of this group. A run writes
   * memberships before aliases, so it never leaves a copy with an alias out of a group.
   */
  private boolean isInUse(Identity identity) {
    // The aliases of a member that isn't a copy may not have been read.
    return merge.beforeMerge().withDescendants(identity).stream()
        .anyMatch(
            each -> !each.aliases().isEmpty() || (each.isEntity() && !copyIds.contains(each.id())));
  }

  /** Returns the one of two linked identities that is the other's member after the merge. */
  private Identity memberOf(Identity group, Identity other) {
    boolean isParent =
        merge
            .merged()
            .identitiesAfterMerge()
            .get(group.id())
            .filter(later -> later.parentIds().contains(other.id()))
            .isPresent();
    return isParent ? group : other;
  }

  /** Returns the existing groups and members that the copy gains, as they are before the merge. */
  private List<Identity> gainedLinksOf(Identity original) {
    Optional<Identity> copy = findCopy(original);
    Optional<Identity> finished = merge.merged().identityAfterMerge(original);
    if (copy.isEmpty() || finished.isEmpty()) {
      return List.of();
    }
    Set<String> linkedIds =
        merge.beforeMerge().directlyRelatedTo(copy.get()).stream()
            .map(Identity::id)
            .collect(Collectors.toSet());
    return merge.merged().identitiesAfterMerge().directlyRelatedTo(finished.get()).stream()
        .map(Identity::id)
        .filter(id -> !linkedIds.contains(id))
        .flatMap(id -> merge.beforeMerge().get(id).stream())
        .toList();
  }

  private boolean gainsAlias(Identity original) {
    List<String> finishedKeys =
        merge.merged().identityAfterMerge(original).map(Identity::aliasKeys).orElse(List.of());
    return findCopy(original)
        .filter(copy -> !copy.aliasKeys().containsAll(finishedKeys))
        .isPresent();
  }

  private Optional<Identity> findCopy(Identity original) {
    return merge
        .beforeMerge()
        .get(merge.merged().idAfterMerge(original))
        .filter(current -> merge.options().finishesCopies() && !current.id().equals(original.id()));
  }
}
