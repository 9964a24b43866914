package vaultsnapshot.core.backup;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.telemetry.Log;

/** Times and logs the stages of one backup. A stage can contain another. */
final class StageTimer {
  private final InstantSource clock;
  private final Log log;
  private final Map<String, Duration> durations = new LinkedHashMap<>();
  private BackupStage stageToReport = BackupStage.START;

  /** The innermost stage that is running; empty between stages. */
  private Optional<BackupStage> runningStage = Optional.empty();

  StageTimer(InstantSource clock, Log log) {
    this.clock = clock;
    this.log = log;
  }

  <T> T time(BackupStage newStage, IoSupplier<T> supplier)
      throws IOException, InterruptedException {
    Optional<BackupStage> outerStage = runningStage;
    runningStage = Optional.of(newStage);
    stageToReport = newStage;
    Instant start = clock.instant();
    T result;
    try {
      result = supplier.get();
    } finally {
      runningStage = outerStage;
    }
    complete(newStage, start);
    return result;
  }

  void timeAction(BackupStage newStage, IoRunnable action)
      throws IOException, InterruptedException {
    time(
        newStage,
        () -> {
          action.run();
          return true;
        });
  }

  /** Attributes a failure to a stage that is being prepared, instead of to the completed one. */
  void prepare(BackupStage nextStage) {
    stageToReport = nextStage;
  }

  private void complete(BackupStage completedStage, Instant start) {
    stageToReport = runningStage.orElse(completedStage);
    Duration duration = Duration.between(start, clock.instant());
    durations.merge(completedStage.label(), duration, Duration::plus);
    log.info(
        "Stage completed",
        field("stage", completedStage.label()),
        field("durationMs", duration.toMillis()));
  }

  /** Returns the stage that is running, or the stage that failed. */
  BackupStage stageToReport() {
    return stageToReport;
  }

  /** Returns the total time of each stage's successful runs, in order of first completion. */
  Map<String, Duration> durations() {
    return new LinkedHashMap<>(durations);
  }
}
