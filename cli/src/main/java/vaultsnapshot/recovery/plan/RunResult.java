package vaultsnapshot.recovery.plan;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * What a command has done with its plan.
 *
 * @param writtenPaths the paths that were written and verified, except those that also failed in
 *     part or need repair (see {@link Skip#isFailure})
 * @param unresolved the items that still don't match the snapshot, including those that the plan
 *     has skipped
 */
public record RunResult(
    Status status, List<FullPath> writtenPaths, List<Skip> unresolved, List<Note> notices) {

  public enum Status {
    COMPLETE,
    /** The run finished, but some items failed or don't work, or the cluster needs attention. */
    PARTIAL,
    /** The user has declined the plan, so nothing was written. */
    CANCELLED,
    /** The saved plan is out of date, so nothing was written. */
    OUT_OF_DATE,
    /** An error has stopped the command before it wrote anything. */
    NOT_STARTED,
    /** An error or a signal has stopped the command. The result covers the progress up to then. */
    UNFINISHED
  }

  /** Returns the result of a run that reached its end. */
  public static RunResult of(
      Collection<FullPath> writtenPaths, List<Skip> unresolved, List<Note> notices) {
    Set<FullPath> failedPaths =
        unresolved.stream().filter(Skip::isFailure).map(Skip::path).collect(Collectors.toSet());
    boolean hasFailed =
        !failedPaths.isEmpty()
            || notices.stream().anyMatch(note -> note.is(PlanNotice.CLUSTER_NEEDS_ATTENTION));
    return new RunResult(
        hasFailed ? Status.PARTIAL : Status.COMPLETE,
        writtenPaths.stream()
            .filter(path -> !failedPaths.contains(path))
            .distinct()
            .sorted()
            .toList(),
        Skip.sortAndMerge(unresolved),
        notices);
  }

  public static RunResult of(Status status) {
    return new RunResult(status, List.of(), List.of(), List.of());
  }

  public RunResult asUnfinished() {
    return new RunResult(Status.UNFINISHED, writtenPaths, unresolved, notices);
  }

  public RunResult plusSkips(List<Skip> skips) {
    return mergedWith(of(List.of(), skips, List.of()));
  }

  /** Recomputes the status, which is then always {@code COMPLETE} or {@code PARTIAL}. */
  public RunResult mergedWith(RunResult other) {
    return of(
        Stream.concat(writtenPaths.stream(), other.writtenPaths.stream()).toList(),
        Stream.concat(unresolved.stream(), other.unresolved.stream()).toList(),
        Stream.concat(notices.stream(), other.notices.stream()).toList());
  }
}
