package vaultsnapshot.recovery.undo;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.AuthMethodKind;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Undoing a {@code recover} or {@code undo} keeps the users and roles that the run created. This
 * warns that the revert can widen their access, for example by removing a {@code deny} rule. The
 * change is still made, because other users need it.
 */
final class CreatedAccessWarning {
  /** The fields of a user, role or mapping that decide which policies a login gets. */
  private static final List<String> POLICY_SOURCE_FIELDS =
      Stream.concat(
              AuthMethodKind.allPolicyFields().stream(),
              Stream.of(
                  "groups",
                  "token_no_default_policy",
                  "disallowed_policies",
                  "allowed_policies_glob",
                  "disallowed_policies_glob"))
          .toList();

  private CreatedAccessWarning() {}

  /** Takes the mounts before the run and now, because the run may have added or moved one. */
  static List<Note> warningsFor(Plan plan, List<SnapshotMounts> mountTables) {
    List<FullPath> createdPaths =
        plan.skipped().stream()
            .filter(CreatedAccessWarning::keepsCreatedItem)
            .map(Skip::path)
            .distinct()
            .filter(path ->
                isIdentity(path, mountTables)
                    || isPolicy(path, mountTables)
                    || isInMatchingMount(path, mountTables, Mount::isAuthMethod))
            .toList();
    boolean mayWiden =
        !createdPaths.isEmpty()
            && plan.changes().stream().anyMatch(change -> changesAccessRules(change, mountTables));
    return mayWiden
        ? List.of(PlanNotice.CREATED_ACCESS_MAY_WIDEN.noteAbout(createdPaths))
        : List.of();
  }

  /** Any change to an identity counts: a member who leaves a group loses its denials. */
  private static boolean changesAccessRules(
      PlannedChange change, List<SnapshotMounts> mountTables) {
    return change.fields().stream().anyMatch(FieldDiff.PolicyDocument.class::isInstance)
        || isIdentity(change.path(), mountTables)
        || (isInMatchingMount(change.path(), mountTables, Mount::isAuthMethod)
            && POLICY_SOURCE_FIELDS.stream().anyMatch(change::changesField));
  }

  /** An item that the run recreated is also kept if its new ID is in use, or if it was edited. */
  private static boolean keepsCreatedItem(Skip skip) {
    return skip.category() == Skip.Category.ADDED
        || skip.hasReason(ItemProblem.ID_IN_USE)
        || skip.hasReason(MergeSkipReason.SUCCESSOR_EDITED);
  }

  private static boolean isIdentity(FullPath path, List<SnapshotMounts> mountTables) {
    return IdentityPath.parseNamePath(path.text()).isPresent()
        && isInMatchingMount(path, mountTables, mount -> mount.baseType().equals("identity"));
  }

  private static boolean isPolicy(FullPath path, List<SnapshotMounts> mountTables) {
    return mountTables.stream()
        .anyMatch(each -> Policies.isPolicy(each.namespacePathOf(path.text()), path));
  }

  private static boolean isInMatchingMount(
      FullPath path, List<SnapshotMounts> mountTables, Predicate<Mount> mountFilter) {
    return mountTables.stream()
        .flatMap(each -> each.findMountOf(path.text()).stream())
        .anyMatch(mount -> mountFilter.test(mount.tableEntry()));
  }
}
