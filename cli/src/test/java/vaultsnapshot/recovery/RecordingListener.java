package vaultsnapshot.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import vaultsnapshot.recovery.pause.PauseListener;
import vaultsnapshot.recovery.pause.PauseResult;
import vaultsnapshot.recovery.pause.PauseRunner;
import vaultsnapshot.recovery.pause.PostPauseCheck;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;

/** Records the milestones of a run. It ignores progress, which depends on timing. */
final class RecordingListener
    implements PlannedRecover.Listener, PauseRunner.Listener, PauseListener {
  final List<String> events = new ArrayList<>();

  @Override
  public IntConsumer onComparing() {
    return _ -> {};
  }

  @Override
  public PauseListener newProgressListener() {
    return this;
  }

  @Override
  public void onCompared() {
    events.add("compared");
  }

  @Override
  public void onDamageFound(List<DamagedRecord> records) {
    events.add("foundDamage");
  }

  @Override
  public void onRestoreEnded(PauseResult result) {
    events.add("ended");
  }

  @Override
  public void onBackupDeleted() {
    events.add("deletedBackup");
  }

  @Override
  public void onBackupKept(Path backup, PauseResult result) {
    events.add("keptBackup");
  }

  @Override
  public void onChecking() {
    events.add("checking");
  }

  @Override
  public void onChecked(PostPauseCheck check, PauseResult result) {
    events.add("checked");
  }

  @Override
  public void onStoppedEarly() {
    events.add("stoppedEarly");
  }

  @Override
  public void onStage(RestoreStage stage) {}

  @Override
  public void onDeadlockGuardUnavailable() {}

  @Override
  public void onWaitingForRequests(List<String> requests) {}

  @Override
  public void onPostponed(Duration time) {}

  @Override
  public void onAttemptAborted(List<String> rotatedPaths) {}

  @Override
  public void onStillPaused(Duration time) {}

  @Override
  public void onCannotEndPauseYet(
      Optional<Exception> first, IOException reason, Optional<String> blockingQuota) {}
}
