package vaultsnapshot.cli.revert;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.advice.VaultCommands;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.merge.Denials;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FormerVersion;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.IdentityPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;

/**
 * The {@code vault} commands that take back what no {@code undo} does: KV v2 values in a run
 * without snapshots, and the logins and secret IDs that a run brought back.
 */
final class ManualRevert {
  /**
   * The API prefix of the users or roles of each type of auth method. Deleting one only ends its
   * logins. An LDAP user would still log in, without the policies that may deny something.
   */
  private static final Map<String, String> LOGINS =
      Map.of(
          "userpass",
          "users/",
          "approle",
          "role/",
          "kubernetes",
          "role/",
          "jwt",
          "role/",
          "oidc",
          "role/",
          "aws",
          "role/",
          "azure",
          "role/",
          "gcp",
          "role/",
          "cert",
          "certs/");

  private static final String EXPIRY = "delete_version_after";

  private final PlanReport report;
  private final Optional<SnapshotMounts> source;
  private final VaultCommands vault;

  /**
   * The paths of the mounts that the run moves, before and after. They may lead elsewhere by the
   * time a command is pasted.
   */
  private final Set<FullPath> moving = new HashSet<>();

  /** The changes of {@code delete_version_after}, in secrets and in the config of mounts. */
  private final Map<FullPath, PlannedChange> expiries = new HashMap<>();

  /**
   * Prepares the commands for a plan.
   *
   * @param source the mounts of the snapshot that the plan recovers from, if it was decrypted
   */
  ManualRevert(PlanReport report, Optional<SnapshotMounts> source) {
    this.report = report;
    this.source = source;
    this.vault = new VaultCommands(report.cluster().address());
    for (PlannedChange change : report.plan().changes()) {
      change.notes().stream()
          .filter(note -> note.is(SideEffect.MOVES_MOUNT))
          .forEach(note -> moving.addAll(List.of(change.path(), note.path(0))));
      if (settingsIn(change).map(FieldDiff::name).anyMatch(EXPIRY::equals)) {
        expiries.put(change.path(), change);
      }
    }
  }

  private RevertStep rollbacks(Predicate<FullPath> isWritten) {
    List<String> commands =
        changes(isWritten).flatMap(change -> rollback(change).stream()).toList();
    boolean mayBeEvicted =
        changes(isWritten)
            .anyMatch(
                change -> change.has(Omission.UNREADABLE_LIMITS) && rollback(change).isPresent());
    return new RevertStep(
        "If this run was a mistake, you can roll back %s.%s This doesn't ask, and also replaces later writes:"
            .formatted(
                Amounts.count(commands.size(), "KV value"),
                mayBeEvicted
                    ? " That fails if the mount's max_versions, which your token can't read, has evicted the version."
                    : ""),
        commands,
        List.of(
            "If several mistaken runs overwrote a secret, use only the earliest run's rollback for it. Each rollback adds a version, so max_versions could evict the one that you need.",
            "Don't roll back if the whole cluster was restored, or if the secret's metadata was deleted since. Vault then reuses version numbers for other values."));
  }

  private Optional<String> rollback(PlannedChange change) {
    return change
        .formerVersion()
        .filter(former ->
            !former.expires() && staysInPlace(former.secret()) && newExpiriesOf(change).isEmpty())
        .flatMap(former -> vault.rollback(former.namespace(), former.secret(), former.number()));
  }

  /** Returns the run's changes that would make a secret's rolled back value expire. */
  private List<PlannedChange> newExpiriesOf(PlannedChange secret) {
    if (!secret.has(SideEffect.DELETED_AFTER)) {
      return List.of();
    }
    return secret.path().withFolders().stream()
        .map(path -> path.isFolder() ? path.resolve("config") : path)
        .distinct()
        .flatMap(path -> Stream.ofNullable(expiries.get(path)))
        .toList();
  }

  private static Stream<FieldDiff.Value> settingsIn(PlannedChange change) {
    return change.fields().stream()
        .filter(FieldDiff.Value.class::isInstance)
        .map(FieldDiff.Value.class::cast);
  }

  private String describeFormer(PlannedChange secret) {
    FormerVersion former = secret.formerVersion().orElseThrow();
    List<String> parts = new ArrayList<>(List.of("version " + former.number()));
    for (PlannedChange expiry : newExpiriesOf(secret)) {
      parts.add(
          "first set %s in %s"
              .formatted(
                  settingsIn(expiry)
                      .map(field ->
                          SafeText.word(field.name()) + "=" + SafeText.word(field.before()))
                      .collect(Collectors.joining(" ")),
                  expiry.path().equals(secret.path())
                      ? "its metadata"
                      : report.suggestions().path(expiry.path())));
    }
    return "%s (%s)"
        .formatted(report.suggestions().path(former.secret()), String.join("; ", parts));
  }

  /** Returns the secrets that the run may have overwritten, and for which there is no command. */
  private List<String> otherValues(
      Predicate<FullPath> mayBeWritten, Predicate<FullPath> isWritten) {
    return changes(mayBeWritten)
        .filter(change -> change.formerVersion().isPresent())
        .filter(change -> !isWritten.test(change.path()) || rollback(change).isEmpty())
        .map(this::describeFormer)
        .toList();
  }

  /**
   * Returns the instructions for the writes that were sent.
   *
   * @param undo the command that reverts the run from its snapshots, which also covers KV values
   */
  RevertInstructions after(Set<FullPath> sent, Set<FullPath> confirmed, Optional<RevertStep> undo) {
    return new RevertInstructions(
        List.of(
            destructions(sent::contains),
            undo.orElseGet(() -> rollbacks(confirmed::contains)),
            deletions(confirmed::contains)),
        undo.isPresent() ? List.of() : otherValues(sent::contains, confirmed::contains),
        otherAccess(sent::contains, confirmed::contains),
        created(sent::contains));
  }

  /** Returns the instructions for the whole plan, except to delete what it may never create. */
  RevertInstructions planned(Optional<RevertStep> undo) {
    return new RevertInstructions(
        List.of(destructions(_ -> true), undo.orElseGet(() -> rollbacks(_ -> true))),
        undo.isPresent() ? List.of() : otherValues(_ -> true, _ -> true),
        otherAccess(_ -> true, _ -> false),
        created(_ -> true));
  }

  boolean createsLogins() {
    return !deletions(_ -> true).commands().isEmpty();
  }

  /**
   * Comes before the {@code undo}, which can widen a role's policies. A role that the run created
   * or replaced takes its secret IDs with it.
   */
  private RevertStep destructions(Predicate<FullPath> mayBeWritten) {
    return new RevertStep(
        "If this run was a mistake, first destroy the secret IDs that it revived. This doesn't ask, and doesn't revoke their tokens:",
        changes(mayBeWritten)
            .filter(change ->
                change.action() == PlannedChange.Action.UPDATE && change.revivesSecretIds())
            .flatMap(this::destructionsIn)
            .toList());
  }

  private Stream<String> destructionsIn(PlannedChange role) {
    String namespace = source.map(mounts -> mounts.namespaceOf(role.path().text())).orElse("");
    return role.access().stream()
        .flatMap(access -> access.secretIds().stream())
        .flatMap(secretId ->
            vault
                .destroySecretId(namespace, role.writtenPaths().getFirst(), secretId.accessor())
                .stream());
  }

  private RevertStep deletions(Predicate<FullPath> isWritten) {
    return new RevertStep(
        "If this run was a mistake, delete the users and login roles that it created. This doesn't ask, and doesn't revoke their tokens:",
        changes(isWritten).flatMap(change -> deletion(change).stream()).toList());
  }

  /** Returns the access that the run may have created, and for which there is no command. */
  private List<RevertInstructions.Access> otherAccess(
      Predicate<FullPath> mayBeWritten, Predicate<FullPath> isWritten) {
    return changes(mayBeWritten)
        .filter(change -> change.access().isPresent())
        .filter(ManualRevert::creates)
        .filter(change -> !isWritten.test(change.path()) || deletion(change).isEmpty())
        .map(change ->
            new RevertInstructions.Access(
                report.suggestions().path(change.path()), mayDeny(change)))
        .toList();
  }

  /** Returns what the run may have created, apart from access. */
  private List<String> created(Predicate<FullPath> mayBeWritten) {
    return changes(mayBeWritten)
        .filter(change -> creates(change) && change.access().isEmpty())
        // After a revert, this path has the mount that the run moved aside.
        .filter(change -> !change.has(SideEffect.MOVES_MOUNT_ASIDE))
        .map(change -> report.suggestions().path(change.path()))
        .toList();
  }

  private static boolean creates(PlannedChange change) {
    return change.action() == PlannedChange.Action.CREATE || change.has(SideEffect.WHOLE_MOUNT);
  }

  private boolean mayDeny(PlannedChange change) {
    String path = change.path().text();
    return IdentityPath.byName(path).isPresent()
        || source
            .flatMap(mounts -> mounts.owning(path))
            .filter(mount -> isMapping(mount, change.path()))
            .isPresent()
        || change.fields().stream()
            .anyMatch(field ->
                field instanceof FieldDiff.Document policy && Denials.areIn(policy.after()));
  }

  /** Returns whether an item gives policies to people whom another system authenticates. */
  private static boolean isMapping(NamespacedMount mount, FullPath path) {
    return mount.entry().isAuthMethod()
        && !isLogin(mount, path)
        && path.text().matches(Pattern.quote(mount.pathText()) + "(users|groups|map)/.+");
  }

  private Optional<String> deletion(PlannedChange change) {
    if (change.action() != PlannedChange.Action.CREATE
        || change.access().isEmpty()
        || change.has(SideEffect.IN_MOVED_MOUNT)
        || !staysInPlace(change.path())) {
      return Optional.empty();
    }
    return source
        .flatMap(mounts -> mounts.owning(change.path().text()))
        .filter(mount -> isLogin(mount, change.path()))
        .flatMap(mount -> vault.delete(mount.namespace(), change.path()));
  }

  private static boolean isLogin(NamespacedMount mount, FullPath path) {
    String prefix = LOGINS.get(mount.entry().rootType());
    return mount.entry().isAuthMethod()
        && prefix != null
        && path.text().matches(Pattern.quote(mount.pathText() + prefix) + "[^/]+");
  }

  private boolean staysInPlace(FullPath path) {
    return Collections.disjoint(moving, path.withFolders());
  }

  private Stream<PlannedChange> changes(Predicate<FullPath> isWanted) {
    return report.plan().changes().stream().filter(change -> isWanted.test(change.path()));
  }
}
