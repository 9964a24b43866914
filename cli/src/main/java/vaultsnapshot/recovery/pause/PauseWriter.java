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
   * Writes the storage records, and returns the problems found afterwards.
   *
   * @param onMayHaveChanged a callback that the implementation must run once if the cluster may
   *     have received the records, even if the write then fails
   */
  RunResult write(Runnable onMayHaveChanged) throws IOException, InterruptedException;
}
