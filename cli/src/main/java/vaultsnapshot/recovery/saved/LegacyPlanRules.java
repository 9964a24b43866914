package vaultsnapshot.recovery.saved;

import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.PlannedChange.Action;
import vaultsnapshot.recovery.plan.SideEffect;

/**
 * The exceptions that let a plan from an earlier version apply. docs/dev/formats.md lists what each
 * version's files lack. A new exception must recognize an older file by a MAC, never by a missing
 * field alone, because anyone can remove a field to hide it from the reviewer. Only {@link
 * #mayLackReplacedDiff} and the note {@code REGAINS_SUBGROUPS} have no such MAC.
 *
 * <p>A <em>mark</em> is a string that a newer format adds to a MAC's input: see {@link PlanMacs}.
 *
 * @param macs the result of {@link #macsForFile} for this file
 */
record LegacyPlanRules(ApprovedPlan savedPlan, PlanMacs macs, boolean isUndo) {
  private static final String OLDEST_KEY_LABEL = "";
  private static final String NO_MARK = "";

  /**
   * Returns the MACs with which to verify the whole file. The oldest files have their own key, so
   * removing {@code excludedMac} from a newer file invalidates all its changes.
   */
  static PlanMacs macsForFile(ApprovedPlan savedPlan, PlanMacs currentMacs) {
    return savedPlan.excludedMac().isEmpty()
        ? currentMacs.withKeyLabel(OLDEST_KEY_LABEL)
        : currentMacs;
  }

  /** Verifies the exclusions of an older file. Without a MAC, no change may write to them. */
  boolean acceptsExclusions() {
    return isOldestFormat()
        ? savedPlan.plan().changes().stream().noneMatch(this::writesExcludedPath)
        : hasMacOfExcludedPathsOnly();
  }

  private boolean writesExcludedPath(PlannedChange change) {
    if (change.path().selfAndParents().stream().anyMatch(savedPlan.excludedPaths()::contains)) {
      return true;
    }
    // A whole mount includes its excluded items, unless the request makes the planner omit them.
    return change.hasNote(SideEffect.WHOLE_MOUNT)
        && savedPlan.excludedPaths().stream()
            .filter(change.path()::covers)
            .anyMatch(path -> !savedPlan.excludedInRequest().contains(path));
  }

  /**
   * Returns whether the change's MAC has one of two older forms: it covers only the path and the
   * current values, or it also covers a moved mount including its deleted KV versions.
   */
  boolean acceptsMac(PlannedChange fresh) {
    return hasMacOfLiveValuesOnly(fresh)
        || fresh
            .movedMountHash()
            .filter(hash ->
                savedPlan.matchesMac(fresh, macs.macWithMark(fresh, hash.withDeletedVersions())))
            .isPresent();
  }

  /** Older files don't count the items of a moved or copied PKI engine as access changes. */
  boolean mayLackAccessFlag(PlannedChange fresh) {
    return fresh.changesAccessAtOtherPath() && hasMacOfLiveValuesOnly(fresh);
  }

  /** Returns whether the file may lack this note, because its version didn't write it. */
  boolean mayLackNote(Note note) {
    return switch (note.code()) {
      case SideEffect.FROM_DESTROYED_VERSION,
          SideEffect.RECREATED_DISABLED,
          SideEffect.GAINS_ALIAS_MEMBERS,
          SideEffect.LOSES_ALIAS_MEMBERS ->
          isOldestFormat();
      case SideEffect.IN_MOVED_MOUNT -> isUndo && isOldestFormat();
      // Removing this note can't change the subgroups, which come from the approved snapshot.
      case SideEffect.REGAINS_SUBGROUPS -> isUndo;
      default -> false;
    };
  }

  /**
   * Returns whether an older file may lack this field. That is safe, because the field's value
   * comes from the snapshot, which the MAC key depends on.
   */
  boolean mayLackField(PlannedChange saved, PlannedChange fresh, FieldDiff field) {
    if (FieldDiffs.isRoleConstraint(field)) {
      return fresh.action() != Action.UPDATE && predatesRoleConstraints();
    }
    if (FieldDiffs.isRadiusPolicies(field)) {
      return hasMacOfLiveValuesOnly(fresh)
          && (fresh.action() == Action.CREATE || listsFieldWithoutValues(saved, field));
    }
    return FieldDiffs.isGitHubPolicies(field)
        && fresh.action() == Action.CREATE
        && hasMacOfLiveValuesOnly(fresh);
  }

  /** Older files list an updated field as sensitive: its name and kind of edit, but no values. */
  private static boolean listsFieldWithoutValues(PlannedChange saved, FieldDiff fresh) {
    List<FieldDiff.Edit> matchingEdits = new ArrayList<>(List.of(FieldDiff.Edit.CHANGE));
    if (fresh instanceof FieldDiff.ListDiff policies && policies.removed().isEmpty()) {
      matchingEdits.add(FieldDiff.Edit.ADD);
    }
    if (fresh instanceof FieldDiff.ListDiff policies && policies.added().isEmpty()) {
      matchingEdits.add(FieldDiff.Edit.REMOVE);
    }
    return matchingEdits.stream()
        .anyMatch(edit -> edit.fieldNamesIn(saved.fields()).contains(fresh.name()));
  }

  /**
   * Returns whether the file may lack the diff from the item that a change replaces. No MAC shows
   * whether a file had that diff. The file still shows what is added, and its MAC covers settings
   * such as policies. But the change must not remove a member, group or alias.
   */
  static boolean mayLackReplacedDiff(PlannedChange fresh) {
    return fresh.diffFromReplacedItem().orElse(List.of()).stream()
        .noneMatch(field ->
            field instanceof FieldDiff.ListDiff diff
                && !diff.name().equals("policies")
                && !diff.removed().isEmpty());
  }

  private boolean isOldestFormat() {
    return savedPlan.excludedMac().isEmpty();
  }

  private boolean predatesRoleConstraints() {
    return isOldestFormat() || hasMacOfExcludedPathsOnly();
  }

  private boolean hasMacOfExcludedPathsOnly() {
    return savedPlan.matchesExclusionsMac(macs.macOfExclusions(savedPlan.excludedPaths(), NO_MARK));
  }

  private boolean hasMacOfLiveValuesOnly(PlannedChange fresh) {
    return savedPlan.matchesMac(fresh, macs.macOfLiveValues(fresh.path(), fresh.liveValuesHash()));
  }
}
