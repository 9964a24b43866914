package vaultsnapshot.recovery.saved;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.SecretId;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Answers whether the reviewer of a saved plan has seen a fact of a fresh plan. The answer is no,
 * unless the file has the fact with its values, or this class makes an exception. A fresh plan may
 * have fewer facts, as after an interrupted run.
 */
final class ReviewedFacts {
  /** The notes that follow from an item's state, which the MAC covers. */
  private static final Set<Note.Code> IGNORED =
      Set.of(
          SideEffect.KEEPS_VERSION,
          SideEffect.REVERTS_WRITES,
          SideEffect.RENUMBERED,
          SideEffect.HAS_NO_VERSION);

  /**
   * The notes that describe the token that applies the plan, or a login that the snapshot already
   * had.
   */
  private static final Set<Note.Code> HARMLESS =
      Set.of(Omission.UNREADABLE_LIMITS, SideEffect.REGAINS_ALIAS_MEMBERS);

  /**
   * The notes whose values aren't compared, because they are wording, or counts that change all the
   * time.
   */
  private static final Set<Note.Code> WITH_ANY_VALUES =
      Set.of(
          SideEffect.REVOKES_LEASES,
          SideEffect.WITH_SECRET_IDS,
          SideEffect.INVALIDATES_SECRET_IDS,
          Problem.ERROR);

  private final ApprovedPlan saved;
  private final PlanMacs macs;
  private final boolean predatesBindings;
  private final Set<Note.Code> ignored = new HashSet<>(IGNORED);
  private final Map<FullPath, List<Note>> notes = new HashMap<>();

  ReviewedFacts(ApprovedPlan saved, PlanMacs macs, boolean isUndo) {
    this.saved = saved;
    this.macs = macs;
    this.predatesBindings = saved.predatesBindings(macs);
    saved.plan().changes().forEach(change -> add(change.path(), change.notes()));
    saved.plan().skipped().forEach(skip -> add(skip.path(), skip.reasons()));
    ignored.addAll(HARMLESS);
    if (saved.isLegacy()) {
      ignored.addAll(
          Set.of(
              SideEffect.FROM_DESTROYED_VERSION,
              SideEffect.RECREATED_DISABLED,
              SideEffect.GAINS_ALIAS_MEMBERS,
              SideEffect.LOSES_ALIAS_MEMBERS));
      if (isUndo) {
        ignored.add(SideEffect.IN_MOVED_MOUNT);
      }
    }
  }

  private void add(FullPath path, List<Note> more) {
    notes.computeIfAbsent(path, _ -> new ArrayList<>()).addAll(more);
  }

  boolean cover(PlannedChange listed, PlannedChange fresh) {
    return hasListedState(listed, fresh)
        && listed.access().isPresent() == fresh.access().isPresent()
        && secretIds(listed).containsAll(secretIds(fresh))
        // Even in a legacy file, an approved undelete doesn't approve a new version.
        && (fresh.has(SideEffect.UNDELETES) || !listed.has(SideEffect.UNDELETES))
        && coversFields(listed, fresh)
        && fresh.notes().stream()
            .allMatch(note ->
                note.code() instanceof SideEffect
                    ? isAmong(listed.notes(), note)
                    : cover(fresh.path(), note));
  }

  /**
   * Returns whether the item's state matches the saved MAC. A secret with the wanted metadata but
   * no version also matches a change that was saved for a missing secret.
   */
  private boolean hasListedState(PlannedChange listed, PlannedChange fresh) {
    String mac = saved.macs().get(listed.path());
    boolean isSame = macs.ofChange(fresh.path(), fresh.state()).equals(mac);
    return fresh.has(SideEffect.HAS_NO_VERSION)
        ? (isSame || macs.ofChange(fresh.path(), Difference.MISSING.seen()).equals(mac))
        : (isSame && listed.action() == fresh.action());
  }

  private static Set<SecretId> secretIds(PlannedChange change) {
    return Set.copyOf(change.access().map(AccessChange::secretIds).orElse(List.of()));
  }

  private boolean coversFields(PlannedChange listed, PlannedChange fresh) {
    Map<String, List<FieldDiff>> byName =
        listed.fields().stream().collect(Collectors.groupingBy(FieldDiff::name));
    // A recreated role's bindings come from the snapshot, which the MAC covers.
    boolean ignoresBindings = predatesBindings && fresh.action() != PlannedChange.Action.UPDATE;
    return fresh.fields().stream()
        .filter(field -> !(ignoresBindings && FieldDiffs.isBinding(field)))
        .allMatch(field ->
            byName.getOrDefault(field.name(), List.of()).stream()
                .anyMatch(seen -> includes(seen, field)));
  }

  private static boolean includes(FieldDiff listed, FieldDiff fresh) {
    if (listed instanceof FieldDiff.Members all && fresh instanceof FieldDiff.Members some) {
      return includes(all.added(), some.added()) && includes(all.removed(), some.removed());
    }
    return listed.equals(fresh);
  }

  private static <T> boolean includes(List<T> all, List<T> some) {
    return Set.copyOf(all).containsAll(some);
  }

  /** Returns what a change would now do in addition, which explains why it is out of date. */
  List<Note> newNotes(PlannedChange fresh) {
    return fresh.notes().stream().filter(note -> !cover(fresh.path(), note)).toList();
  }

  boolean cover(Skip fresh) {
    return fresh.reasons().stream().allMatch(note -> cover(fresh.path(), note));
  }

  boolean cover(FullPath path, Note fresh) {
    return isAmong(notes.getOrDefault(path, List.of()), fresh);
  }

  private boolean isAmong(List<Note> listed, Note fresh) {
    return ignored.contains(fresh.code())
        || listed.stream()
            .anyMatch(each ->
                each.is(fresh.code())
                    && includes(each.paths(), fresh.paths())
                    && hasValues(each, fresh));
  }

  private static boolean hasValues(Note listed, Note fresh) {
    // The plan shows only this note's first value, so the whole note must match.
    return fresh.is(SideEffect.WITHOUT_ITEMS)
        ? listed.equals(fresh)
        : WITH_ANY_VALUES.contains(fresh.code()) || includes(listed.values(), fresh.values());
  }

  /**
   * A notice about a new or different mount must have been reviewed, because that mount can have
   * different readers. A reviewed new mount covers both, because an interrupted run may have
   * enabled it.
   */
  boolean coverNotice(Note fresh) {
    return !(fresh.is(Notice.ENABLES_ENGINE) || fresh.is(Notice.DIFFERENT_ENGINE))
        || saved.plan().notices().stream()
            .anyMatch(listed ->
                (listed.is(fresh.code()) || listed.is(Notice.ENABLES_ENGINE))
                    && listed.paths().equals(fresh.paths()));
  }
}
