package vaultsnapshot.recovery.restrictions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/**
 * Finds the items that a plan recreates without what restricted them in the snapshot. Each such
 * restriction must exist in the cluster, with any content, or be in the plan. A deny rule counts
 * only if it overlaps a grant that the item brings.
 *
 * <p>{@link LossFinder} finds what is missing, {@link GrantFinder} what the item brings, and {@link
 * Remedy} the command that repairs it.
 *
 * <p>The cluster is asked only about restrictions that the snapshot has, so other runs need no
 * permission for this. Skipping an item can take away another's restriction, so check again without
 * the skipped ones.
 */
public final class RestrictionCheck {
  private final StoredRestrictions snapshot;
  private final CurrentRestrictions current;
  private final RestrictionFinder restrictions;
  private final GrantFinder grants;

  /**
   * An item that would lack a restriction.
   *
   * @param identityId the ID of the item's write, if it is an entity or group
   * @param removesAccess whether the write takes access away, so that it must not be skipped
   */
  public record Finding(
      FullPath path, Optional<String> identityId, Note problem, boolean removesAccess) {}

  /** Of the user's {@code exclusions}, only a restriction's exact path accepts its loss. */
  public RestrictionCheck(
      SnapshotMounts oldMounts, CurrentRestrictions current, Set<FullPath> exclusions) {
    this.snapshot = new StoredRestrictions(oldMounts);
    this.current = current;
    this.restrictions = new RestrictionFinder(snapshot, exclusions);
    this.grants = new GrantFinder(snapshot, current);
  }

  /** Returns whether a snapshot has a policy, enforcement, entity or group at this path. */
  public static boolean mayBeRestriction(SnapshotMounts mounts, FullPath path) throws IOException {
    StoredRestrictions stored = new StoredRestrictions(mounts);
    String namespace = mounts.namespacePathOf(path.text());
    if (IdentityPath.parseNamePath(path.text()).isPresent()) {
      return stored.identitiesIn(namespace).all().stream()
          .anyMatch(identity -> StoredRestrictions.pathOf(namespace, identity).equals(path));
    }
    return stored.findPolicy(path).isPresent() || stored.findEnforcement(path).isPresent();
  }

  public boolean isPolicyThatOnlyDenies(FullPath path) throws IOException {
    return snapshot.findPolicy(path).filter(PolicyText::onlyDenies).isPresent();
  }

  public static List<FullPath> enforcementPathsIn(SnapshotMounts mounts, String namespace)
      throws IOException {
    return new StoredRestrictions(mounts)
        .enforcementsIn(namespace).stream().map(Enforcement::path).toList();
  }

  public List<Finding> run(PlannedWrites writes) throws IOException, InterruptedException {
    ClusterAfterRun after = new ClusterAfterRun(current, writes);
    LossFinder finder = new LossFinder(snapshot, restrictions, after);
    List<Finding> findings = new ArrayList<>();
    for (FullPath path : writes.createdPaths()) {
      Optional<NamespacedMount> authMethod = snapshot.findAuthMethodOf(path);
      if (authMethod.isPresent()) {
        checkInAuthMethod(path, authMethod.get(), writes, finder).ifPresent(findings::add);
      }
    }
    Set<FullPath> replacedPaths =
        writes.identities().stream()
            .filter(write -> write.wanted().isEmpty())
            .filter(write -> !write.current().orElseThrow().isAutoCreatedByLogin())
            .map(write -> write.item().path())
            .collect(Collectors.toSet());
    Set<String> leavingIds = idsLeavingAGroup(writes);
    for (WantedWrite.EntityOrGroup write : writes.identities()) {
      if (recreatesItOrAnAlias(write) || linksACopy(write)) {
        boolean losesAccessByOtherWrite =
            replacedPaths.contains(write.item().path()) || leavingIds.contains(write.item().id());
        checkIdentity(write, losesAccessByOtherWrite, after, finder).ifPresent(findings::add);
      }
    }
    return findings;
  }

  /** Returns a problem for each of these enforcements that neither the cluster nor the plan has. */
  public Map<FullPath, Note> findMissingEnforcements(
      String namespace, Predicate<FullPath> isSelected, PlannedWrites writes)
      throws IOException, InterruptedException {
    LossFinder finder =
        new LossFinder(snapshot, restrictions, new ClusterAfterRun(current, writes));
    Map<FullPath, Note> problems = new HashMap<>();
    for (Enforcement enforcement : snapshot.enforcementsIn(namespace)) {
      if (isSelected.test(enforcement.path()) && !restrictions.isLossAccepted(enforcement.path())) {
        List<Loss> losses = finder.ofEnforcement(enforcement);
        if (!losses.isEmpty()) {
          problems.put(
              enforcement.path(), problemOf(Remedy.of(losses), ItemProblem.ENFORCEMENT_MISSING));
        }
      }
    }
    return problems;
  }

  /** The path is that of a login, of another item, or of the auth method as a whole. */
  private Optional<Finding> checkInAuthMethod(
      FullPath path, NamespacedMount authMethod, PlannedWrites writes, LossFinder finder)
      throws IOException, InterruptedException {
    Map<FullPath, Login> logins = snapshot.loginsByPath(authMethod);
    Login login = logins.get(path);
    List<Loss> allLosses = login == null ? List.of() : finder.ofLogin(login);
    List<Loss> losses = new ArrayList<>();
    if (login != null) {
      losses.addAll(thatMatter(allLosses, () -> grants.ofLogin(login)));
    }
    if (path.equals(authMethod.path())) {
      losses.addAll(finder.ofAuthMethod(authMethod));
      for (Login each : logins.values()) {
        if (!writes.omittedStorageKeys().contains(each.storageKey())) {
          losses.addAll(thatMatter(finder.ofLogin(each), () -> grants.ofLogin(each)));
        }
      }
    }
    if (losses.isEmpty()) {
      return Optional.empty();
    }
    boolean removesAccess =
        login != null
            && login.isMapping()
            && onlyDeny(authMethod.namespace(), login.policies(), allLosses);
    Note problem = problemOf(Remedy.of(losses), ItemProblem.RESTRICTION_MISSING);
    return Optional.of(new Finding(path, Optional.empty(), problem, removesAccess));
  }

  /** Reads the item's grants only if a deny rule is missing, because that needs permissions. */
  private static List<Loss> thatMatter(List<Loss> losses, IoSupplier<Grants> readGrants)
      throws IOException, InterruptedException {
    Set<Restriction.Denial> harmless = new HashSet<>();
    for (Loss loss : losses) {
      if (loss.restriction() instanceof Restriction.Denial denial) {
        harmless.add(denial);
      }
    }
    if (!harmless.isEmpty()) {
      harmless.removeIf(readGrants.get()::overlap);
    }
    return losses.stream()
        .filter(loss ->
            !(loss.restriction() instanceof Restriction.Denial denial && harmless.contains(denial)))
        .toList();
  }

  private static boolean recreatesItOrAnAlias(WantedWrite.EntityOrGroup write) {
    if (write.wanted().isEmpty() || write.current().isEmpty()) {
      return write.wanted().isPresent();
    }
    return !write.current().get().aliasKeys().containsAll(write.wanted().get().aliasKeys());
  }

  /**
   * Returns whether a write gives a copy a membership. That completes the recreation of the deleted
   * entity or group, whoever has created the copy.
   */
  private boolean linksACopy(WantedWrite.EntityOrGroup write) throws IOException {
    if (write.current().isEmpty() || write.wanted().isEmpty()) {
      return false;
    }
    Set<String> linkedIds = storedLinksOf(write.wanted().get());
    linkedIds.removeAll(storedLinksOf(write.current().get()));
    if (linkedIds.isEmpty()) {
      return false;
    }

    linkedIds.add(write.current().get().id());
    IdentityStore originals = snapshot.identitiesIn(write.namespace());
    return linkedIds.stream().anyMatch(id -> originals.get(id).isEmpty());
  }

  /** A group stores its entities and its parent groups. */
  private static Set<String> storedLinksOf(Identity identity) {
    Set<String> ids = new HashSet<>(identity.storedMemberIds());
    ids.addAll(identity.parentIds());
    return ids;
  }

  /** Skipping such an entity or group would also leave it in that group. */
  private static Set<String> idsLeavingAGroup(PlannedWrites writes) {
    Set<String> ids = new HashSet<>();
    for (WantedWrite.EntityOrGroup write : writes.identities()) {
      if (write.current().isPresent() && write.wanted().isPresent()) {
        Identity now = write.current().get();
        Identity wanted = write.wanted().get();
        Set<String> leavingMembers = new HashSet<>(now.storedMemberIds());
        wanted.storedMemberIds().forEach(leavingMembers::remove);
        ids.addAll(leavingMembers);
        if (!wanted.parentIds().containsAll(now.parentIds())) {
          ids.add(now.id());
        }
      }
    }
    return ids;
  }

  private Optional<Finding> checkIdentity(
      WantedWrite.EntityOrGroup write,
      boolean losesAccessByOtherWrite,
      ClusterAfterRun after,
      LossFinder finder)
      throws IOException, InterruptedException {
    String namespace = write.namespace();
    Identity wanted = write.wanted().orElseThrow();
    IdentityStore originals = snapshot.identitiesIn(namespace);
    Optional<Identity> found =
        originals.get(wanted.id()).or(() -> originals.findWithSameName(wanted));
    if (found.isEmpty()) {
      return Optional.empty();
    }
    Identity original = found.get();
    List<Loss> allLosses = finder.ofEntityOrGroup(namespace, original);
    // An entity that keeps its ID may have old tokens that work again, so every loss counts. Their
    // policies are unknown: the user or role may have changed, and no snapshot has batch tokens.
    List<Loss> losses =
        original.isEntity() && !after.getsNewId(write)
            ? allLosses
            : thatMatter(allLosses, () -> grants.ofEntityOrGroup(namespace, original));
    List<FullPath> needingId =
        finder.enforcementsNeedingIdOf(namespace, original, after.find(namespace, original));
    if (losses.isEmpty() && needingId.isEmpty()) {
      return Optional.empty();
    }

    boolean removesAccess =
        losesAccessByOtherWrite
            || wanted.isDisabled()
            || write.current().filter(now -> losesPolicyOrAlias(now, wanted)).isPresent()
            || onlyDeny(namespace, originals.policiesOf(original), allLosses);
    ItemProblem code =
        losses.isEmpty() ? ItemProblem.NEEDS_ORIGINAL_ID : ItemProblem.RESTRICTION_MISSING;
    Remedy remedy =
        losses.isEmpty()
            ? Remedy.ofOriginalId(needingId)
            : Remedy.of(losses).withExactIf(!needingId.isEmpty());
    // The command that recovers the restrictions must then replace the item.
    boolean replacesItem = write.current().isPresent() || (removesAccess && remedy.needsExact());
    Note problem = problemOf(remedy.withOverwriteIf(replacesItem), code);
    boolean isUnchecked =
        current.isUnreadable(FullPath.of(namespace, PolicyName.SYS_ACL_PREFIX))
            && losses.stream().anyMatch(loss -> loss.restriction() instanceof Restriction.Denial);
    if (isUnchecked && problem.is(ItemProblem.RESTRICTION_MISSING)) {
      problem = new Note(code, problem.paths(), List.of(ItemProblem.UNLISTED_POLICIES));
    }
    return Optional.of(
        new Finding(write.item().path(), Optional.of(wanted.id()), problem, removesAccess));
  }

  private static boolean losesPolicyOrAlias(Identity now, Identity wanted) {
    return !PolicyName.setOf(wanted.policies()).containsAll(PolicyName.setOf(now.policies()))
        || !wanted.aliasKeys().containsAll(now.aliases().stream().map(wanted::aliasKey).toList());
  }

  /** Returns whether none of the policies grants anything, and one that denies will exist. */
  private boolean onlyDeny(String namespace, Set<PolicyName> policies, List<Loss> losses)
      throws IOException {
    for (PolicyName policy : policies) {
      if (snapshot.findPolicy(namespace, policy).filter(PolicyText::onlyDenies).isEmpty()) {
        return false;
      }
    }
    Set<FullPath> lostPaths = losses.stream().map(Loss::path).collect(Collectors.toSet());
    return policies.stream().anyMatch(policy -> !lostPaths.contains(policy.pathIn(namespace)));
  }

  private Note problemOf(Remedy remedy, ItemProblem code) {
    List<FullPath> unreadable = remedy.paths().stream().filter(current::isUnreadable).toList();
    return unreadable.isEmpty()
        ? remedy.toNote(code)
        : ItemProblem.RESTRICTION_UNREADABLE.noteAbout(unreadable);
  }
}
