package vaultsnapshot.recovery.pause;

import java.io.IOException;
import vaultsnapshot.recovery.plan.RunResult;

/** Writes a plan's {@link PauseContent}. */
@FunctionalInterface
public interface PauseWriter {
  PauseWriter NONE =
      _ -> {
        throw new IllegalStateException("This plan must not pause");
      };

  /**
   * Writes the records, and returns the problems found afterwards.
   *
   * @param onSent must run once if the cluster may have received the records, even after a failure
   */
  RunResult write(Runnable onSent) throws IOException, InterruptedException;
}
