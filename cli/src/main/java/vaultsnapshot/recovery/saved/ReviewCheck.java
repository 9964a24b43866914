package vaultsnapshot.recovery.saved;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.SecretId;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Decides whether the reviewer of a saved plan has seen a fact of a fresh plan, such as a changed
 * field or a note. A fact counts as reviewed only if the file has it with the same values, or if
 * this class exempts it. A fresh plan may have fewer facts than the file, for example after an
 * interrupted run.
 */
final class ReviewCheck {
  /** These need no review: they follow from the item's state, which the saved MAC covers. */
  private static final Set<Note.Code> CODES_COVERED_BY_MAC =
      Set.of(
          SideEffect.KEEPS_VERSION,
          SideEffect.REVERTS_WRITES,
          SideEffect.RENUMBERED,
          SideEffect.LOSES_POLICIES,
          SideEffect.HAS_NO_VERSION);

  /** These need no review, because they only inform. */
  private static final Set<Note.Code> HARMLESS_CODES =
      Set.of(
          OmissionReason.UNREADABLE_LIMITS, // what the current token can't read
          OmissionReason.UNLISTED, // the same
          OmissionReason.NEWER_VERSION_DESTROYED, // that no better value is left
          OmissionReason.CYCLIC_SUBGROUPS, // which of the snapshot's members a group regains
          SideEffect.REGAINS_ALIAS_MEMBERS, // the same
          ItemProblem.PATH_SYNTAX, // how to type a path
          ItemProblem.DISPLACES_LOGINS, // whom a manual step would affect
          SideEffect.START_VERSION_EVICTED, // the value is still the reviewed snapshot's
          SideEffect.OVERDUE_KEY); // that a scheduled rotation is due

  /** The notes that need no review, because they only hold back a write that could open access. */
  private static final Set<Note.Code> SAFEGUARD_CODES =
      Set.of(
          MergeSkipReason.KEPT_IN_DENYING_GROUP,
          MergeSkipReason.BOUND_TO_RUN_CREDENTIALS,
          MergeSkipReason.BOUND_TO_REVIVED_SECRET_IDS);

  /**
   * The notes whose values aren't compared with the saved plan, because the values are error
   * messages, counts that change all the time, or only choose the advice.
   */
  private static final Set<Note.Code> IGNORED_VALUE_CODES =
      Set.of(
          SideEffect.REVOKES_LEASES,
          SideEffect.REVOKES_CERTIFICATES,
          SideEffect.WITH_SECRET_IDS,
          SideEffect.INVALIDATES_SECRET_IDS,
          ItemProblem.DIFFERENT_KEY,
          ItemProblem.ERROR);

  private final ApprovedPlan savedPlan;
  private final PlanMacs macs;
  private final Map<FullPath, List<Note>> savedNotesByPath = new HashMap<>();

  ReviewCheck(ApprovedPlan savedPlan, PlanMacs macs) {
    this.savedPlan = savedPlan;
    this.macs = macs;
    savedPlan.plan().changes().forEach(change -> addSavedNotes(change.path(), change.notes()));
    savedPlan.plan().skipped().forEach(skip -> addSavedNotes(skip.path(), skip.reasons()));
  }

  private void addSavedNotes(FullPath path, List<Note> savedNotes) {
    savedNotesByPath.computeIfAbsent(path, _ -> new ArrayList<>()).addAll(savedNotes);
  }

  boolean wasChangeReviewed(PlannedChange saved, PlannedChange fresh) {
    return startsFromSavedState(saved, fresh)
        && saved.accessChange().isPresent() == fresh.accessChange().isPresent()
        && secretIds(saved).containsAll(secretIds(fresh))
        // An approved undelete must still be one, and not write a new version instead.
        && (fresh.hasNote(SideEffect.UNDELETES) || !saved.hasNote(SideEffect.UNDELETES))
        && coversFields(saved.fields(), fresh.fields())
        && coversReplacement(saved, fresh)
        && fresh.notes().stream().allMatch(note -> coversNote(saved, fresh.path(), note));
  }

  /** A side effect must be on the saved change itself. Any other note may be on a skip too. */
  private boolean coversNote(PlannedChange saved, FullPath path, Note note) {
    return note.code() instanceof SideEffect
        ? isExemptOrListed(saved.notes(), note)
        : wasNoteReviewed(path, note);
  }

  /** Checks the saved MAC, and also the action unless the item is a KV secret without a version. */
  private boolean startsFromSavedState(PlannedChange saved, PlannedChange fresh) {
    boolean matchesMac = savedPlan.matchesMac(fresh, macs.macOfChange(fresh));
    if (!fresh.hasNote(SideEffect.HAS_NO_VERSION)) {
      return matchesMac && saved.action() == fresh.action();
    }
    // An interrupted run can leave a KV secret with its metadata but no version. That also matches
    // a change that was saved for a missing secret, although the action differs.
    long missingHash = Difference.MISSING.liveValuesHash();
    return matchesMac
        || savedPlan.matchesMac(fresh, macs.macOfLiveValues(fresh.path(), missingHash));
  }

  private static Set<SecretId> secretIds(PlannedChange change) {
    return Set.copyOf(change.accessChange().map(AccessChange::secretIds).orElse(List.of()));
  }

  private static boolean coversFields(List<FieldDiff> saved, List<FieldDiff> fresh) {
    Map<String, List<FieldDiff>> savedByName =
        saved.stream().collect(Collectors.groupingBy(FieldDiff::name));
    return fresh.stream()
        .allMatch(field ->
            savedByName.getOrDefault(field.name(), List.of()).stream()
                .anyMatch(savedField -> coversField(savedField, field)));
  }

  /** Like {@link #coversFields}, for what differs from a replaced entity or group. */
  private static boolean coversReplacement(PlannedChange saved, PlannedChange fresh) {
    // diffFromCurrent is the diff from the replaced item, or the fields if nothing is replaced.
    return saved.diffFromReplacedItem().isEmpty()
        ? fresh.diffFromReplacedItem().isEmpty()
        : coversFields(saved.diffFromCurrent(), fresh.diffFromCurrent());
  }

  private static boolean coversField(FieldDiff saved, FieldDiff fresh) {
    if (saved instanceof FieldDiff.ListDiff superset
        && fresh instanceof FieldDiff.ListDiff subset) {
      return includes(superset.added(), subset.added())
          && includes(superset.removed(), subset.removed());
    }
    return saved.equals(fresh);
  }

  private static <T> boolean includes(List<T> superset, List<T> subset) {
    return Set.copyOf(superset).containsAll(subset);
  }

  /** These only explain why the saved plan is outdated, and don't decide whether it is. */
  List<Note> unreviewedNotes(PlannedChange fresh) {
    return fresh.notes().stream().filter(note -> !wasNoteReviewed(fresh.path(), note)).toList();
  }

  boolean wasSkipReviewed(Skip fresh) {
    return fresh.reasons().stream().allMatch(note -> wasNoteReviewed(fresh.path(), note));
  }

  boolean wasNoteReviewed(FullPath path, Note fresh) {
    return isExemptOrListed(savedNotesByPath.getOrDefault(path, List.of()), fresh);
  }

  private static boolean isExemptOrListed(List<Note> saved, Note fresh) {
    return CODES_COVERED_BY_MAC.contains(fresh.code())
        || HARMLESS_CODES.contains(fresh.code())
        || SAFEGUARD_CODES.contains(fresh.code())
        // Nothing is written for an added item, so it doesn't matter which advice it gets by now.
        || (fresh.saysAdded() && saved.stream().anyMatch(Note::saysAdded))
        || saved.stream()
            .anyMatch(savedNote ->
                savedNote.is(fresh.code())
                    && includes(savedNote.paths(), fresh.paths())
                    && coversValues(savedNote, fresh));
  }

  private static boolean coversValues(Note saved, Note fresh) {
    // WITHOUT_ITEMS must match exactly. The plan shows only its first value, so a further value in
    // the file would approve something that the reviewer hasn't seen.
    return fresh.is(SideEffect.WITHOUT_ITEMS)
        ? saved.equals(fresh)
        : IGNORED_VALUE_CODES.contains(fresh.code()) || includes(saved.values(), fresh.values());
  }

  /**
   * Only two notices need review, because the mount can have different readers: that the run
   * enables a new mount, and that it writes to a different mount than the snapshot's. A saved
   * notice about a new mount covers both, because an interrupted run may have enabled that mount.
   */
  boolean wasNoticeReviewed(Note fresh) {
    return !(fresh.is(PlanNotice.ENABLES_ENGINE) || fresh.is(PlanNotice.DIFFERENT_ENGINE))
        || savedPlan.plan().notices().stream()
            .anyMatch(saved ->
                (saved.is(fresh.code()) || saved.is(PlanNotice.ENABLES_ENGINE))
                    && saved.paths().equals(fresh.paths()));
  }
}
