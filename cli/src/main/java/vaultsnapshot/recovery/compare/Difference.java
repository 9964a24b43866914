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
import vaultsnapshot.recovery.plan.EarlierKvVersion;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * How an item in a snapshot differs from the running cluster, and what writing it back would do.
 * Contains no secrets.
 *
 * @param state whether the item is missing, differs, or needs no write
 * @param liveValuesHash a hash of the item's values in the running cluster, so that a change after
 *     planning is noticed
 * @param remarks the side effects of the write; for {@link State#WONT_WRITE}, the reasons why the
 *     item isn't written
 * @param omissions the parts of the item that aren't recovered, either on purpose or because this
 *     cluster has no equivalent
 * @param problems the parts that won't be recovered or won't work afterwards, and that make the
 *     command fail
 * @param writtenPaths the current paths of the items that the write changes, its own first. Empty
 *     if that is only the path in the plan
 * @param diffFromReplacedItem see {@link PlannedChange#diffFromReplacedItem}
 */
public record Difference(
    State state,
    long liveValuesHash,
    List<FieldDiff> fieldDiffs,
    List<Note> remarks,
    List<Note> omissions,
    List<Note> problems,
    Set<Mark> marks,
    Optional<EarlierKvVersion> formerKvVersion,
    List<FullPath> writtenPaths,
    Optional<List<FieldDiff>> diffFromReplacedItem) {

  public static final Difference MISSING = of(State.MISSING, List.of());
  public static final Difference SAME = of(State.SAME, List.of());

  public enum State {
    /** The item doesn't exist in the running cluster. */
    MISSING,
    /**
     * The item differs, but the write destroys no secret value. For example, KV v2 keeps the
     * current value as an older version.
     */
    DIFFERENT,
    /** The item differs, and the write would destroy its current value. */
    WOULD_DESTROY_VALUE,
    /**
     * A write would change nothing. If the value is going to change by itself, a remark says so.
     */
    SAME,
    /** The item differs, but a write is impossible or unnecessary. The remarks say why. */
    WONT_WRITE
  }

  /** Flags that affect how {@code recover} and {@code undo} plan the item's write. */
  public enum Mark {
    /** The cluster has a different item of this name, usually one that somebody recreated. */
    RECREATED,
    /** The write deletes the current entity or group, to make room for the snapshot's. */
    DELETES_CURRENT,
    /** A write through the API can't give the item its original ID, as a pause would. */
    GETS_NEW_ID,

    /** An existing KV v2 secret keeps its metadata, and certainly its current version. */
    KEEPS_HISTORY,

    /**
     * The write replaces an existing KV v2 secret's metadata, or may evict its current version,
     * even if that is soft-deleted.
     */
    REPLACES_HISTORY
  }

  public static Difference of(State state, List<Note> remarks) {
    return new Difference(
        state,
        0,
        List.of(),
        List.copyOf(remarks),
        List.of(),
        List.of(),
        Set.of(),
        Optional.empty(),
        List.of(),
        Optional.empty());
  }

  public static Difference ofFields(State stateIfDifferent, List<FieldDiff> fieldDiffs) {
    return SAME.withFields(stateIfDifferent, fieldDiffs);
  }

  public static Difference notWrittenBecause(Note reason) {
    return of(State.WONT_WRITE, List.of(reason));
  }

  /** Adds diffs, if any. A {@code SAME} state then becomes {@code stateIfDifferent}. */
  public Difference withFields(State stateIfDifferent, List<FieldDiff> extraDiffs) {
    return extraDiffs.isEmpty()
        ? this
        : withComparison(
            state == State.SAME ? stateIfDifferent : state,
            liveValuesHash,
            concatDistinct(fieldDiffs, extraDiffs),
            remarks);
  }

  public Difference withOmissions(List<Note> extraOmissions) {
    return withOmissionsAndProblems(concatDistinct(omissions, extraOmissions), problems);
  }

  public Difference withoutOmissions() {
    return withOmissionsAndProblems(List.of(), problems);
  }

  public Difference withProblems(List<Note> extraProblems) {
    return withOmissionsAndProblems(omissions, concatDistinct(problems, extraProblems));
  }

  /** Adds side effects, if any. A {@code SAME} state then becomes {@code stateIfDifferent}. */
  public Difference withRemarks(State stateIfDifferent, List<Note> extraRemarks) {
    State newState = state == State.SAME && !extraRemarks.isEmpty() ? stateIfDifferent : state;
    return withComparison(
        newState, liveValuesHash, fieldDiffs, concatDistinct(remarks, extraRemarks));
  }

  public Difference withWrittenPaths(List<FullPath> paths) {
    return state == State.SAME
        ? this
        : new Difference(
            state,
            liveValuesHash,
            fieldDiffs,
            remarks,
            omissions,
            problems,
            marks,
            formerKvVersion,
            concatDistinct(writtenPaths, paths),
            diffFromReplacedItem);
  }

  public Difference withFormerVersion(Optional<EarlierKvVersion> version) {
    return new Difference(
        state,
        liveValuesHash,
        fieldDiffs,
        remarks,
        omissions,
        problems,
        marks,
        version,
        writtenPaths,
        diffFromReplacedItem);
  }

  public Difference withDiffFromReplacedItem(Optional<List<FieldDiff>> comparison) {
    return new Difference(
        state,
        liveValuesHash,
        fieldDiffs,
        remarks,
        omissions,
        problems,
        marks,
        formerKvVersion,
        writtenPaths,
        comparison.or(() -> diffFromReplacedItem));
  }

  public Difference withMark(Mark mark) {
    Set<Mark> newMarks = EnumSet.of(mark);
    newMarks.addAll(marks);
    return new Difference(
        state,
        liveValuesHash,
        fieldDiffs,
        remarks,
        omissions,
        problems,
        newMarks,
        formerKvVersion,
        writtenPaths,
        diffFromReplacedItem);
  }

  /** Marks what the write does to the versions of an existing KV v2 secret. */
  public Difference withEffectOnHistory(boolean keepsHistory) {
    return state == State.SAME
        ? this
        : withMark(keepsHistory ? Mark.KEEPS_HISTORY : Mark.REPLACES_HISTORY);
  }

  /**
   * Returns this difference, marked to say that the running cluster has a different item under the
   * same name. That also becomes the first remark, unless the state is {@code SAME}. In that case,
   * the caller must report it in {@link #omissions} instead.
   */
  public Difference asRecreated() {
    if (state == State.SAME) {
      return withMark(Mark.RECREATED);
    }
    return withComparison(
            state,
            liveValuesHash,
            fieldDiffs,
            concatDistinct(List.of(SideEffect.RECREATED.note()), remarks))
        .withMark(Mark.RECREATED);
  }

  /** Adds to the hash, which reveals a later edit of the same fields, as remarks wouldn't. */
  public Difference withLiveValuesHashed(Object... liveValues) {
    if (state == State.SAME) {
      return this;
    }
    String text =
        Stream.of(liveValues)
            .map(HashInput::serialize)
            .collect(Collectors.joining("", liveValuesHash + " ", ""));
    byte[] hash = Sha256.newDigest().digest(text.getBytes(UTF_8));
    return withComparison(state, ByteBuffer.wrap(hash).getLong(), fieldDiffs, remarks);
  }

  /** A newly computed difference matches if the item hasn't changed since planning. */
  public boolean matchesPlanned(Difference plannedDifference) {
    return state == plannedDifference.state
        && liveValuesHash == plannedDifference.liveValuesHash
        && fieldDiffs.equals(plannedDifference.fieldDiffs)
        && remarks.equals(plannedDifference.remarks);
  }

  public boolean hasRemark(Note.Code remark) {
    return remarks.stream().anyMatch(note -> note.is(remark));
  }

  public PlannedChange toPlannedChange(
      FullPath path, Optional<AccessChange> accessChange, boolean needsPause) {
    return new PlannedChange(
        path,
        action(),
        fieldDiffs,
        diffFromReplacedItem,
        omissions.isEmpty() ? remarks : concatDistinct(remarks, omissions),
        hasRemark(SideEffect.UNRECOGNIZED_RECORD)
            ? Optional.of(AccessChange.WITHOUT_DETAILS)
            : accessChange,
        needsPause,
        marks.contains(Mark.REPLACES_HISTORY)
            || (!marks.contains(Mark.KEEPS_HISTORY) && action() != PlannedChange.Action.CREATE),
        formerKvVersion,
        writtenPaths.isEmpty() ? List.of(path) : writtenPaths,
        WriteTimes.UNKNOWN,
        liveValuesHash,
        Optional.empty());
  }

  private PlannedChange.Action action() {
    if (hasRemark(SideEffect.MOVES_MOUNT)) {
      return PlannedChange.Action.MOVE;
    }
    if (marks.contains(Mark.DELETES_CURRENT)) {
      return PlannedChange.Action.DELETE;
    }
    if ((hasRemark(SideEffect.RECREATED) || hasRemark(SideEffect.RENAMES_KEY))
        && omissions.stream()
            .noneMatch(note ->
                note.is(MergeSkipReason.KEPT_CREDENTIALS)
                    || note.is(OmissionReason.ID_OF_COPY)
                    || note.is(OmissionReason.ID_IN_OTHER_CLUSTER))) {
      return PlannedChange.Action.REPLACE;
    }
    return state == State.MISSING ? PlannedChange.Action.CREATE : PlannedChange.Action.UPDATE;
  }

  private Difference withComparison(
      State state, long newLiveValuesHash, List<FieldDiff> fieldDiffs, List<Note> remarks) {
    return new Difference(
        state,
        newLiveValuesHash,
        fieldDiffs,
        remarks,
        omissions,
        problems,
        marks,
        formerKvVersion,
        writtenPaths,
        diffFromReplacedItem);
  }

  private Difference withOmissionsAndProblems(List<Note> newOmissions, List<Note> problems) {
    return new Difference(
        state,
        liveValuesHash,
        fieldDiffs,
        remarks,
        newOmissions,
        problems,
        marks,
        formerKvVersion,
        writtenPaths,
        diffFromReplacedItem);
  }

  private static <T> List<T> concatDistinct(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
