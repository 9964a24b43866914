package vaultsnapshot.recovery.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * How an item of a snapshot differs from the live cluster. Contains no secrets.
 *
 * @param state whether the item is missing, differs, or needs no write
 * @param seen a hash of what Vault has now, so that a later change is noticed
 * @param remarks what else the write does; for {@link State#FINAL}, why
 * @param lost what stays as it is on purpose, or doesn't exist in this cluster
 * @param problems what won't be recovered or won't work afterwards. The command then fails
 */
public record Difference(
    State state,
    long seen,
    List<FieldDiff> fields,
    List<Note> remarks,
    List<Note> lost,
    List<Note> problems,
    Set<Mark> marks) {

  public static final Difference MISSING = of(State.MISSING, List.of());
  public static final Difference SAME = of(State.SAME, List.of());

  public enum State {
    /** Vault doesn't have the item. */
    MISSING,
    /** The current value differs, and can still be retrieved after the write. */
    DIFFERENT,
    /** The current value differs, and the write would destroy it. */
    LOSES_VALUE,
    /** A write would change nothing. A remark says if the current value is going to change. */
    SAME,
    /** The item differs, but can't or doesn't need to be written. */
    FINAL
  }

  /** Properties of a difference that the planners act on. */
  public enum Mark {
    /** Vault has another item with its name. */
    CREATED_AGAIN,
    /** The write deletes the item, so that the original can return. */
    DELETES,
    /** The item has another ID after the write. A pause would keep the original ID. */
    NEW_ID
  }

  public static Difference of(State state, List<Note> remarks) {
    return new Difference(
        state, 0, List.of(), List.copyOf(remarks), List.of(), List.of(), Set.of());
  }

  public static Difference ofFields(State whenDifferent, List<FieldDiff> fields) {
    return SAME.changing(whenDifferent, fields);
  }

  public static Difference because(Note reason) {
    return of(State.FINAL, List.of(reason));
  }

  /** Adds fields that the write changes. */
  public Difference changing(State whenDifferent, List<FieldDiff> more) {
    return more.isEmpty()
        ? this
        : new Difference(
            state == State.SAME ? whenDifferent : state,
            seen,
            join(fields, more),
            remarks,
            lost,
            problems,
            marks);
  }

  public Difference losing(List<Note> parts) {
    return new Difference(state, seen, fields, remarks, join(lost, parts), problems, marks);
  }

  public Difference withoutLosses() {
    return new Difference(state, seen, fields, remarks, List.of(), problems, marks);
  }

  public Difference failing(List<Note> reasons) {
    return new Difference(state, seen, fields, remarks, lost, join(problems, reasons), marks);
  }

  /** Adds changes to those of an item that exists. */
  public Difference plus(State whenDifferent, List<Note> changes) {
    State joined = state == State.SAME && !changes.isEmpty() ? whenDifferent : state;
    return new Difference(joined, seen, fields, join(remarks, changes), lost, problems, marks);
  }

  public Difference marked(Mark mark) {
    Set<Mark> all = EnumSet.of(mark);
    all.addAll(marks);
    return new Difference(state, seen, fields, remarks, lost, problems, all);
  }

  /**
   * Marks the current item as a different one with the same name, and makes that the first remark.
   * If nothing is written, the caller must report it in {@link #lost} instead.
   */
  public Difference createdAgain() {
    if (state == State.SAME) {
      return marked(Mark.CREATED_AGAIN);
    }
    return new Difference(
            state,
            seen,
            fields,
            join(List.of(SideEffect.RECREATED.note()), remarks),
            lost,
            problems,
            marks)
        .marked(Mark.CREATED_AGAIN);
  }

  /**
   * Ties this difference to the values that Vault has now. The remarks alone wouldn't reveal a
   * later edit of the same fields.
   */
  public Difference seeing(Object... live) {
    if (state == State.SAME) {
      return this;
    }
    String text =
        Stream.of(live).map(StateText::of).collect(Collectors.joining("", seen + " ", ""));
    byte[] hash = Sha256.newDigest().digest(text.getBytes(UTF_8));
    return new Difference(
        state, ByteBuffer.wrap(hash).getLong(), fields, remarks, lost, problems, marks);
  }

  /** Returns whether this fresh difference is still the one that the plan showed. */
  public boolean isAsIn(Difference planned) {
    return state == planned.state
        && seen == planned.seen
        && fields.equals(planned.fields)
        && remarks.equals(planned.remarks);
  }

  public boolean has(Note.Code remark) {
    return remarks.stream().anyMatch(note -> note.is(remark));
  }

  /** Returns the write as a plan lists it. */
  public PlannedChange asChange(FullPath path, Optional<AccessChange> access, boolean pause) {
    return new PlannedChange(
        path,
        action(),
        fields,
        lost.isEmpty() ? remarks : join(remarks, lost),
        has(SideEffect.UNRECOGNIZED_RECORD) ? Optional.of(AccessChange.PLAIN) : access,
        pause,
        WriteTimes.UNKNOWN,
        seen);
  }

  private PlannedChange.Action action() {
    if (has(SideEffect.MOVES_MOUNT)) {
      return PlannedChange.Action.MOVE;
    }
    if (marks.contains(Mark.DELETES)) {
      return PlannedChange.Action.DELETE;
    }
    if ((has(SideEffect.RECREATED) || has(SideEffect.RENAMES_KEY))
        && lost.stream()
            .noneMatch(note ->
                note.is(MergeSkipReason.KEPT_CREDENTIALS)
                    || note.is(Omission.ID_OF_COPY)
                    || note.is(Omission.ID_IN_OTHER_CLUSTER))) {
      return PlannedChange.Action.REPLACE;
    }
    return state == State.MISSING ? PlannedChange.Action.CREATE : PlannedChange.Action.UPDATE;
  }

  private static <T> List<T> join(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
