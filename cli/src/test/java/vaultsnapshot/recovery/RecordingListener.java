package vaultsnapshot.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import vaultsnapshot.recovery.pause.Activity;
import vaultsnapshot.recovery.pause.PauseCheck;
import vaultsnapshot.recovery.pause.PauseListener;
import vaultsnapshot.recovery.pause.PauseResult;
import vaultsnapshot.recovery.pause.PauseRunner;
import vaultsnapshot.recovery.recover.RecoverRun;
import vaultsnapshot.recovery.restore.send.Stage;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;

/** Records the milestones of a run. It ignores progress, which depends on timing. */
final class RecordingListener implements RecoverRun.Listener, PauseRunner.Listener, PauseListener {
  final List<String> events = new ArrayList<>();

  @Override
  public IntConsumer comparing() {
    return _ -> {};
  }

  @Override
  public PauseListener duringRestore() {
    return this;
  }

  @Override
  public void compared() {
    events.add("compared");
  }

  @Override
  public void foundDamage(List<DamagedRecord> records) {
    events.add("foundDamage");
  }

  @Override
  public void ended(PauseResult result) {
    events.add("ended");
  }

  @Override
  public void deletedBackup() {
    events.add("deletedBackup");
  }

  @Override
  public void keptBackup(Path backup, PauseResult result) {
    events.add("keptBackup");
  }

  @Override
  public void checking() {
    events.add("checking");
  }

  @Override
  public void checked(PauseCheck check, PauseResult result) {
    events.add("checked");
  }

  @Override
  public void stoppedEarly() {
    events.add("stoppedEarly");
  }

  @Override
  public void reached(Stage stage) {}

  @Override
  public void unguarded() {}

  @Override
  public void waitsFor(List<String> requests) {}

  @Override
  public void postponed(Duration time) {}

  @Override
  public void disturbedBy(Activity activity) {}

  @Override
  public void pausedFor(Duration time) {}

  @Override
  public void cannotEndYet(Optional<Exception> first, IOException reason) {}
}
