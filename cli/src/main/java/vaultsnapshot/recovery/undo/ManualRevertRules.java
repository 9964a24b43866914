package vaultsnapshot.recovery.undo;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.KeptKvVersion;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.AuthMethodKind;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/**
 * Decides which {@code vault} commands can safely revert the CLI's own writes. After a <i>run</i>,
 * which is one {@code recover} or {@code undo}, the CLI prints such commands for the user to paste
 * if the run was a mistake:
 *
 * <ul>
 *   <li>a rollback for an overwritten KV secret, which needs no snapshot: {@link
 *       #findRollbackVersion}
 *   <li>a deletion for a created user or role, because an {@code undo} would keep it: {@link
 *       #authMethodIfDeletable}
 * </ul>
 *
 * <p>{@link UndoLimitations} says what else an {@code undo} of the run leaves behind.
 */
public final class ManualRevertRules {
  /** The instructions delete new users and roles of these methods, and only list the others. */
  private static final Set<AuthMethodKind> KINDS_WITH_DELETE_COMMANDS =
      Set.of(AuthMethodKind.USERPASS, AuthMethodKind.ROLE_BASED, AuthMethodKind.CERT);

  private static final String EXPIRY_FIELD = "delete_version_after";

  /** The {@link AuthMethodKind#policyMapPrefixes} that an external plugin is assumed to have. */
  private static final List<String> DEFAULT_MAPPING_PREFIXES = List.of("users/", "groups/", "map/");

  private final Optional<SnapshotMounts> sourceMounts;

  /**
   * The paths of the mounts that the run moves, before and after. No command is offered for an item
   * below them, because its path may lead to another mount by the time the user runs the command.
   */
  private final Set<FullPath> movedMountPaths = new HashSet<>();

  /** The changes of {@code delete_version_after}, in secrets and in the config of mounts. */
  private final Map<FullPath, PlannedChange> expiryChanges = new HashMap<>();

  /** {@code sourceMounts} is empty if the snapshot that the plan recovers from wasn't decrypted. */
  public ManualRevertRules(Plan plan, Optional<SnapshotMounts> sourceMounts) {
    this.sourceMounts = sourceMounts;
    for (PlannedChange change : plan.changes()) {
      for (Note note : change.notes()) {
        if (note.is(SideEffect.MOVES_MOUNT)) {
          FullPath otherEndOfMove = note.pathAt(0);
          movedMountPaths.addAll(List.of(change.path(), otherEndOfMove));
        }
      }
      if (valueDiffsOf(change).map(FieldDiff::name).anyMatch(EXPIRY_FIELD::equals)) {
        expiryChanges.put(change.path(), change);
      }
    }
  }

  /** Returns the version that the run overwrote, if {@code vault kv rollback} can restore it. */
  public Optional<KeptKvVersion> findRollbackVersion(PlannedChange change) {
    return change
        .keptVersion()
        .filter(version ->
            !version.hasDeletionTime()
                && isUnmoved(version.secretPath())
                && expiryChangesFor(change).isEmpty());
  }

  /** Returns the run's changes that would make a secret's rolled back value expire. */
  public List<PlannedChange> expiryChangesFor(PlannedChange secret) {
    if (!secret.hasNote(SideEffect.DELETED_AFTER)) { // That is, delete_version_after applies.
      return List.of();
    }
    // The setting can be on the secret itself, or in its engine's config, such as kv/config.
    return secret.path().selfAndParents().stream()
        .map(path -> path.endsWithSlash() ? path.append("config") : path)
        .distinct()
        .flatMap(path -> Stream.ofNullable(expiryChanges.get(path)))
        .toList();
  }

  public static Stream<FieldDiff.Value> valueDiffsOf(PlannedChange change) {
    return change.fields().stream()
        .filter(FieldDiff.Value.class::isInstance)
        .map(FieldDiff.Value.class::cast);
  }

  /** Returns the auth method of a new user or role, if deleting that item only ends its logins. */
  public Optional<NamespacedMount> authMethodIfDeletable(PlannedChange change) {
    if (change.action() != PlannedChange.Action.CREATE
        || change.accessChange().isEmpty()
        || change.hasNote(SideEffect.IN_MOVED_MOUNT)
        || !isUnmoved(change.path())) {
      return Optional.empty();
    }
    return authMethodOf(change).filter(mount -> isDeletableUserOrRole(mount, change.path()));
  }

  /** For an item that gets no delete command: whether deleting it could lift a deny rule. */
  public boolean deletionMayLiftDenial(PlannedChange change) {
    // An entity, group or mapping may be what attaches a denying policy to somebody.
    boolean attachesPolicies =
        IdentityPath.parseNamePath(change.path().text()).isPresent()
            || authMethodOf(change)
                .filter(mount -> isPolicyMapping(mount, change.path()))
                .isPresent();
    return attachesPolicies
        || change.fields().stream().anyMatch(ManualRevertRules::isDenyingPolicy);
  }

  private static boolean isDenyingPolicy(FieldDiff field) {
    return field instanceof FieldDiff.PolicyDocument policy
        && new PolicyText(policy.after()).hasDeny();
  }

  private Optional<NamespacedMount> authMethodOf(PlannedChange change) {
    return sourceMounts
        .flatMap(mounts -> mounts.findMountOf(change.path().text()))
        .filter(mount ->
            mount.tableEntry().isAuthMethod()
                && change.path().text().startsWith(mount.fullPathText()));
  }

  /** Returns whether an item assigns policies to external users or groups, as LDAP's do. */
  private static boolean isPolicyMapping(NamespacedMount mount, FullPath path) {
    return AuthMethodKind.of(mount.tableEntry().type())
        .map(AuthMethodKind::policyMapPrefixes)
        .orElse(DEFAULT_MAPPING_PREFIXES)
        .stream()
        .anyMatch(pathBelowMount(mount, path)::startsWith);
  }

  private static boolean isDeletableUserOrRole(NamespacedMount mount, FullPath path) {
    String name = pathBelowMount(mount, path);
    String prefix = name.substring(0, name.lastIndexOf('/') + 1);
    return !path.endsWithSlash()
        && AuthMethodKind.of(mount.tableEntry().type())
            .filter(kind ->
                KINDS_WITH_DELETE_COMMANDS.contains(kind)
                    && kind.roleOrUserPrefixes().contains(prefix))
            .isPresent();
  }

  private static String pathBelowMount(NamespacedMount mount, FullPath path) {
    return path.text().substring(mount.fullPathText().length());
  }

  private boolean isUnmoved(FullPath path) {
    return Collections.disjoint(movedMountPaths, path.selfAndParents());
  }
}
