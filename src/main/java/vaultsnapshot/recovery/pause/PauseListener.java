package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.restore.Stage;

/** Receives progress events while clients are paused. */
public interface PauseListener {
  void reached(Stage stage);

  /** Autopilot couldn't be observed, so the restore risks a deadlock. */
  void unguarded();

  /** The command waits for these requests of clients. */
  void waitsFor(List<String> requests);

  /** The pause begins only after this time, because the server will write by itself until then. */
  void postponed(Duration time);

  /** An attempt was aborted because of this cluster activity. */
  void disturbedBy(Activity activity);

  /** Is called again and again during each wait, also by several threads at once. */
  void pausedFor(Duration time);

  /**
   * No node can end the pause now, and the command goes on trying. Is called once.
   *
   * @param first the failure that stopped the restore, if there was one
   */
  void cannotEndYet(Optional<Exception> first, IOException reason);
}
