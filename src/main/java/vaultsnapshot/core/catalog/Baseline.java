package vaultsnapshot.core.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An earlier snapshot that a snapshot is compared with, to find out whether data was lost between
 * them. {@link #findAll} is the only rule that pairs snapshots, so a comparison before an expiry
 * can't disagree with the one after a backup.
 *
 * @param countsNewLeader whether a new leader may have directly followed the earlier snapshot
 */
record Baseline(SnapshotName name, boolean countsNewLeader) {
  /** Beyond this many snapshots, the search for one that the function took goes by names alone. */
  private static final int MAX_HEAD_REQUESTS = 20;

  /** Slightly less than an hour, because an hourly schedule's events aren't exactly punctual. */
  private static final Duration ABOUT_AN_HOUR = Duration.ofMinutes(58);

  /** The cluster's other snapshots. Each question may cost a request to S3. */
  interface History {
    /** Returns the snapshots before this one, newest first. */
    List<SnapshotName> listBefore(SnapshotName name) throws InterruptedException;

    /** Scheduled names come from the function, except in a local run, which is rare. */
    default boolean isFromFunction(SnapshotName name) throws InterruptedException {
      return !name.isManual();
    }
  }

  /**
   * Returns a snapshot's baselines:
   *
   * <ul>
   *   <li>The previous snapshot.
   *   <li>The function's last snapshot. The CLI and local runs publish no metric, so a drop that
   *       first shows in their snapshot would otherwise never raise the alarm.
   *   <li>With frequent backups, the scheduled snapshot of an hour earlier, because they can split
   *       one mass deletion into small steps.
   * </ul>
   */
  static List<Baseline> findAll(SnapshotName snapshot, SnapshotName previous, History history)
      throws InterruptedException {
    List<Baseline> baselines = new ArrayList<>();
    baselines.add(new Baseline(previous, /* countsNewLeader= */ true));
    if (!history.isFromFunction(previous)) {
      findFunctionSnapshotBefore(previous, history)
          .ifPresent(name -> baselines.add(new Baseline(name, /* countsNewLeader= */ true)));
    }
    findSnapshotAnHourBefore(snapshot, previous, history)
        .filter(name -> baselines.stream().map(Baseline::name).noneMatch(name::equals))
        .ifPresent(name -> baselines.add(new Baseline(name, /* countsNewLeader= */ false)));
    return baselines;
  }

  /** Returns the signs of a loss that count against this baseline. */
  SnapshotComparison relevantPartOf(SnapshotComparison comparison) {
    return countsNewLeader ? comparison : comparison.ignoringLeader();
  }

  private static Optional<SnapshotName> findFunctionSnapshotBefore(
      SnapshotName name, History history) throws InterruptedException {
    List<SnapshotName> newestFirst = history.listBefore(name);
    for (SnapshotName each : newestFirst.stream().limit(MAX_HEAD_REQUESTS).toList()) {
      if (history.isFromFunction(each)) {
        return Optional.of(each);
      }
    }
    return newestFirst.stream()
        .skip(MAX_HEAD_REQUESTS)
        .filter(each -> !each.isManual())
        .findFirst();
  }

  /** Considers only scheduled snapshots, and only if the schedule runs more often than hourly. */
  private static Optional<SnapshotName> findSnapshotAnHourBefore(
      SnapshotName snapshot, SnapshotName previous, History history) throws InterruptedException {
    Instant anHourEarlier = snapshot.timestamp().minus(ABOUT_AN_HOUR);
    Predicate<SnapshotName> isRecent = name -> name.timestamp().isAfter(anHourEarlier);
    if (snapshot.isManual() || !isRecent.test(previous)) {
      return Optional.empty();
    }
    List<SnapshotName> scheduled =
        history.listBefore(snapshot).stream().filter(each -> !each.isManual()).toList();
    return scheduled.stream().anyMatch(isRecent)
        ? scheduled.stream().filter(isRecent.negate()).findFirst()
        : Optional.empty();
  }
}
