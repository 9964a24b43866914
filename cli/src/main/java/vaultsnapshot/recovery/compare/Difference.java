package vaultsnapshot.recovery.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.KeptKvVersion;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * How an item in a snapshot differs from the running cluster, and what writing it back would do.
 * Contains no secrets. The methods for hashes, paths and history do nothing while the state is
 * {@code SAME}, so add field diffs and remarks first.
 *
 * @param liveValuesHash a hash of the item's current values, which shows a change after planning
 * @param remarks the side effects of the write; for {@link State#WONT_WRITE}, the reasons
 * @param omissions the parts that aren't recovered, on purpose or for lack of an equivalent here
 * @param problems the parts that won't be recovered or won't work, and make the command fail
 */
public record Difference(
    State state,
    long liveValuesHash,
    List<FieldDiff> fieldDiffs,
    List<Note> remarks,
    List<Note> omissions,
    List<Note> problems,
    Set<WriteFlag> flags,
    PlanDetails details) {

  public static final Difference MISSING = of(State.MISSING, List.of());
  public static final Difference SAME = of(State.SAME, List.of());

  /**
   * What is only passed on to {@link PlannedChange}: the KV version that stays readable, the paths
   * to write (if empty, the change's path), and the diff from a replaced entity or group.
   */
  record PlanDetails(
      Optional<KeptKvVersion> keptVersion,
      List<FullPath> pathsToWrite,
      Optional<List<FieldDiff>> diffFromReplacedItem) {
    static final PlanDetails NONE = new PlanDetails(Optional.empty(), List.of(), Optional.empty());
  }

  public enum State {
    /** The item doesn't exist in the running cluster. */
    MISSING,
    /** The item differs, but the write destroys no secret: KV v2, for example, keeps a version. */
    DIFFERENT,
    /** The item differs, and the write would destroy its current value. */
    WOULD_OVERWRITE,
    /** A write would change nothing. If the value will change by itself, a remark says so. */
    SAME,
    /** The item differs, but a write is impossible or unnecessary. The remarks say why. */
    WONT_WRITE
  }

  public enum WriteFlag {
    /**
     * The cluster has a different item of this name: a recreated one, or a key with other versions.
     * Only {@link SideEffect#RECREATED} tells the user that it was recreated.
     */
    TREAT_AS_RECREATED,
    /** The write deletes the current entity or group, to make room for the snapshot's. */
    DELETES_CURRENT,
    /** A write through the API can't give the item its original ID, as a pause would. */
    GETS_NEW_ID,

    /** An existing KV v2 secret keeps its metadata, and its current version is known to survive. */
    KEEPS_HISTORY,

    /**
     * The write replaces an existing KV v2 secret's metadata, or may evict its current version,
     * even if that is soft-deleted.
     */
    REPLACES_HISTORY,
    /** The new KV version evicts the current one, which the snapshot lacks. */
    EVICTS_CURRENT_VERSION,

    /** The new KV version evicts others, none of which is newer than the recovered one. */
    EVICTS_ONLY_OLDER_VERSIONS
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
        PlanDetails.NONE);
  }

  public static Difference ofFields(State stateIfDifferent, List<FieldDiff> fieldDiffs) {
    return SAME.plusFieldDiffs(stateIfDifferent, fieldDiffs);
  }

  public static Difference wontWrite(Note reason) {
    return of(State.WONT_WRITE, List.of(reason));
  }

  /** Adds diffs, if any. A {@code SAME} state then becomes {@code stateIfDifferent}. */
  public Difference plusFieldDiffs(State stateIfDifferent, List<FieldDiff> extraDiffs) {
    return extraDiffs.isEmpty()
        ? this
        : withComparison(
            state == State.SAME ? stateIfDifferent : state,
            liveValuesHash,
            concatDistinct(fieldDiffs, extraDiffs),
            remarks);
  }

  public Difference plusOmissions(List<Note> extraOmissions) {
    return withOmissionsAndProblems(concatDistinct(omissions, extraOmissions), problems);
  }

  public Difference withoutOmissions() {
    return withOmissionsAndProblems(List.of(), problems);
  }

  public Difference plusProblems(List<Note> extraProblems) {
    return withOmissionsAndProblems(omissions, concatDistinct(problems, extraProblems));
  }

  /** Adds side effects, if any. A {@code SAME} state then becomes {@code stateIfDifferent}. */
  public Difference plusRemarks(State stateIfDifferent, List<Note> extraRemarks) {
    State newState = state == State.SAME && !extraRemarks.isEmpty() ? stateIfDifferent : state;
    return withComparison(
        newState, liveValuesHash, fieldDiffs, concatDistinct(remarks, extraRemarks));
  }

  public Difference plusPathsToWrite(List<FullPath> paths) {
    if (state == State.SAME) {
      return this;
    }
    List<FullPath> allPaths = concatDistinct(details.pathsToWrite, paths);
    return with(new PlanDetails(details.keptVersion, allPaths, details.diffFromReplacedItem));
  }

  public Difference withKeptVersion(Optional<KeptKvVersion> version) {
    return with(new PlanDetails(version, details.pathsToWrite, details.diffFromReplacedItem));
  }

  public Difference withDiffFromReplacedItem(Optional<List<FieldDiff>> diff) {
    return diff.isEmpty()
        ? this
        : with(new PlanDetails(details.keptVersion, details.pathsToWrite, diff));
  }

  public Difference plusFlag(WriteFlag flag) {
    Set<WriteFlag> newFlags = EnumSet.of(flag);
    newFlags.addAll(flags);
    return new Difference(
        state, liveValuesHash, fieldDiffs, remarks, omissions, problems, newFlags, details);
  }

  /**
   * Sets {@link WriteFlag#EVICTS_ONLY_OLDER_VERSIONS} if it applies. The test gets live numbers.
   */
  public Difference withEvictionRated(LongPredicate isNewerThanRecovered) {
    boolean evictsOnlyOlder =
        hasRemark(SideEffect.EVICTS_VERSIONS)
            && remarks.stream()
                .filter(note -> note.is(SideEffect.EVICTS_VERSIONS))
                .flatMap(note -> note.values().stream())
                .mapToLong(Long::parseLong)
                .noneMatch(isNewerThanRecovered);
    return evictsOnlyOlder ? plusFlag(WriteFlag.EVICTS_ONLY_OLDER_VERSIONS) : this;
  }

  public Difference withHistoryKept(boolean keepsHistory) {
    return state == State.SAME
        ? this
        : plusFlag(keepsHistory ? WriteFlag.KEEPS_HISTORY : WriteFlag.REPLACES_HISTORY);
  }

  /**
   * Sets {@link WriteFlag#TREAT_AS_RECREATED}, and makes that the first remark too. If the state is
   * {@code SAME}, there is no remark, and the caller must report it in {@link #omissions} instead.
   */
  public Difference asRecreated() {
    if (state == State.SAME) {
      return plusFlag(WriteFlag.TREAT_AS_RECREATED);
    }
    return withComparison(
            state,
            liveValuesHash,
            fieldDiffs,
            concatDistinct(List.of(SideEffect.RECREATED.note()), remarks))
        .plusFlag(WriteFlag.TREAT_AS_RECREATED);
  }

  /** Hashes the live values that the write replaces, so that an edit after planning shows. */
  public Difference plusLiveValuesHash(Object... liveValues) {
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
  public boolean matchesPlanned(Difference planned) {
    return state == planned.state
        && liveValuesHash == planned.liveValuesHash
        && fieldDiffs.equals(planned.fieldDiffs)
        && remarks.equals(planned.remarks);
  }

  public List<FullPath> pathsToWrite() {
    return details.pathsToWrite;
  }

  public boolean hasRemark(Note.Code remark) {
    return remarks.stream().anyMatch(note -> note.is(remark));
  }

  public PlannedChange toPlannedChange(
      FullPath path, Optional<AccessChange> accessChange, boolean needsPause) {
    boolean mayLoseData =
        flags.contains(WriteFlag.REPLACES_HISTORY)
            || (!flags.contains(WriteFlag.KEEPS_HISTORY)
                && action() != PlannedChange.Action.CREATE);
    return new PlannedChange(
        path,
        action(),
        fieldDiffs,
        details.diffFromReplacedItem,
        omissions.isEmpty() ? remarks : concatDistinct(remarks, omissions),
        hasRemark(SideEffect.UNRECOGNIZED_RECORD)
            ? Optional.of(AccessChange.WITHOUT_DETAILS)
            : accessChange,
        needsPause,
        mayLoseData,
        details.keptVersion,
        flags.contains(WriteFlag.EVICTS_ONLY_OLDER_VERSIONS),
        details.pathsToWrite.isEmpty() ? List.of(path) : details.pathsToWrite,
        WriteTimes.UNKNOWN,
        liveValuesHash,
        /* movedMountHash= */ Optional.empty());
  }

  private PlannedChange.Action action() {
    if (hasRemark(SideEffect.MOVES_MOUNT)) {
      return PlannedChange.Action.MOVE;
    }
    if (flags.contains(WriteFlag.DELETES_CURRENT)) {
      return PlannedChange.Action.DELETE;
    }
    boolean isOtherItem = hasRemark(SideEffect.RECREATED) || hasRemark(SideEffect.RENAMES_KEY);
    if (isOtherItem && omissions.stream().noneMatch(Difference::keepsIdOrCredentials)) {
      return PlannedChange.Action.REPLACE;
    }
    return state == State.MISSING ? PlannedChange.Action.CREATE : PlannedChange.Action.UPDATE;
  }

  private static boolean keepsIdOrCredentials(Note omission) {
    return omission.is(MergeSkipReason.KEPT_CREDENTIALS)
        || omission.is(OmissionReason.ID_OF_COPY)
        || omission.is(OmissionReason.ID_IN_OTHER_CLUSTER);
  }

  private Difference withComparison(
      State state, long newLiveValuesHash, List<FieldDiff> fieldDiffs, List<Note> remarks) {
    return new Difference(
        state, newLiveValuesHash, fieldDiffs, remarks, omissions, problems, flags, details);
  }

  private Difference withOmissionsAndProblems(List<Note> newOmissions, List<Note> problems) {
    return new Difference(
        state, liveValuesHash, fieldDiffs, remarks, newOmissions, problems, flags, details);
  }

  private Difference with(PlanDetails details) {
    return new Difference(
        state, liveValuesHash, fieldDiffs, remarks, omissions, problems, flags, details);
  }

  private static <T> List<T> concatDistinct(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
