package vaultsnapshot.recovery.undo;

import java.util.List;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.IdentityPath;

/**
 * Warns that a revert can widen the access that its run created, for example by removing a {@code
 * deny} rule. Such a change isn't skipped, because everyone else needs it reverted.
 */
final class CreatedAccess {
  private CreatedAccess() {}

  static List<Note> warningsFor(Plan revert) {
    List<FullPath> created =
        revert.skipped().stream()
            .filter(skip -> skip.category() == Skip.Category.ADDED)
            .map(Skip::path)
            .filter(path -> isIdentity(path) || path.text().matches("(.*/)?auth/.+"))
            .toList();
    return created.isEmpty() || revert.changes().stream().noneMatch(CreatedAccess::changesRules)
        ? List.of()
        : List.of(Notice.CREATED_ACCESS_MAY_WIDEN.about(created));
  }

  /** A group's members don't count, because the merge keeps them in groups that deny something. */
  private static boolean changesRules(PlannedChange change) {
    return change.fields().stream().anyMatch(FieldDiff.Document.class::isInstance)
        || (isIdentity(change.path())
            && (change.changes("policies") || change.changes("parent_groups")));
  }

  private static boolean isIdentity(FullPath path) {
    return IdentityPath.byName(path.text()).isPresent();
  }
}
