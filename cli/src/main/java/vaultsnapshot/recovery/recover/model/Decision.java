package vaultsnapshot.recovery.recover.model;

import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * What {@code recover} will do with an item, and how the item differs from the snapshot. The
 * difference's <em>omissions</em> are parts that are left out, its <em>problems</em> make the
 * command fail, and its <em>remarks</em> explain the action: side effects, an expiry or a refusal.
 */
public record Decision(Action action, Difference difference) {
  public enum Action {
    ADD,
    REPLACE,
    /** The item differs, but the user hasn't asked to replace it. */
    KEEP_CURRENT,
    /** The item needs no write, although parts of it may not be recoverable. */
    NONE,
    /** The item needs no write, but Vault will delete it, as after {@code delete_version_after}. */
    LET_EXPIRE,
    /** The item can't be written. The remarks say why. */
    REFUSE
  }

  /**
   * Chooses the action for any kind of item. Selecting an item by its exact path allows replacing
   * it, but destroying its current value ({@code WOULD_OVERWRITE}) also needs {@code --overwrite}.
   */
  public static Decision of(Difference difference, boolean hasExactPath, boolean mayOverwrite) {
    if (difference.state() == Difference.State.WOULD_OVERWRITE && hasExactPath && !mayOverwrite) {
      Difference refusal =
          Difference.wontWrite(ItemProblem.NEEDS_OVERWRITE.note())
              .plusFieldDiffs(Difference.State.WONT_WRITE, difference.fieldDiffs());
      return new Decision(
          Action.REFUSE,
          difference.flags().contains(Difference.WriteFlag.TREAT_AS_RECREATED)
              ? refusal.asRecreated()
              : refusal);
    }
    boolean mayReplace = hasExactPath || mayOverwrite;
    Action action =
        switch (difference.state()) {
          case MISSING -> Action.ADD;
          case DIFFERENT, WOULD_OVERWRITE -> mayReplace ? Action.REPLACE : Action.KEEP_CURRENT;
          case SAME -> actionWithoutWrite(difference, mayReplace);
          case WONT_WRITE -> Action.REFUSE;
        };
    return new Decision(action, difference);
  }

  private static Action actionWithoutWrite(Difference difference, boolean mayReplace) {
    // SAME only means that no write would help. Problems can remain, and a remark means an expiry.
    if (!mayReplace && !difference.problems().isEmpty()) {
      return Action.KEEP_CURRENT;
    }
    return difference.remarks().isEmpty() ? Action.NONE : Action.LET_EXPIRE;
  }

  public static Decision refusal(List<Note> reasons) {
    return new Decision(Action.REFUSE, Difference.of(Difference.State.WONT_WRITE, reasons));
  }

  public boolean writes() {
    return action == Action.ADD || action == Action.REPLACE;
  }

  /**
   * Returns why the write may give access that nobody had in the snapshot. Replacing an item can
   * also take access away, so a restriction that the server lacks counts only for a missing item.
   */
  public List<Note> risksNeedingReview() {
    return Stream.concat(difference.remarks().stream(), difference.omissions().stream())
        .filter(note ->
            note.is(OmissionReason.UNSUPPORTED_RESTRICTION)
                ? action == Action.ADD
                : note.is(SideEffect.MAY_BE_NAMESAKE) && writes())
        .toList();
  }

  public boolean willMatchSnapshot() {
    return action != Action.KEEP_CURRENT && action != Action.REFUSE;
  }

  /**
   * Returns the plan's skip entries for the item, which say how it will still differ from the
   * snapshot after the run. The list can include entries without a reason, which the plan drops.
   */
  public List<Skip> skipsAt(FullPath path) {
    Skip repairSkip = new Skip(path, Skip.Category.NEEDS_REPAIR, difference.problems());
    List<FieldDiff> diffs = difference.fieldDiffs();
    return switch (action) {
      case ADD, REPLACE -> difference.problems().isEmpty() ? List.of() : List.of(repairSkip);
      case NONE, LET_EXPIRE -> {
        List<Note> omissionsAndRemarks = difference.plusOmissions(difference.remarks()).omissions();
        yield List.of(repairSkip, new Skip(path, Skip.Category.OMITTED, omissionsAndRemarks));
      }
      case KEEP_CURRENT -> List.of(new Skip(path, Skip.Category.KEPT, notesIfKept(), diffs));
      case REFUSE -> List.of(new Skip(path, Skip.Category.FAILED, difference.remarks(), diffs));
    };
  }

  /** Leaves out two remarks that only describe the write, which doesn't happen. */
  private List<Note> notesIfKept() {
    return Stream.of(
            List.of(OmissionReason.DIFFERS.note()), difference.remarks(), difference.problems())
        .flatMap(List::stream)
        .filter(note -> !note.is(SideEffect.KEEPS_VERSION) && !note.is(SideEffect.REVERTS_WRITES))
        .toList();
  }
}
