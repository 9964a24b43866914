package vaultsnapshot.core.backup;

import java.util.Optional;
import java.util.function.LongConsumer;

/** Receives the progress of long stages. */
@FunctionalInterface
public interface ProgressListener {
  /** Ignores the progress. */
  ProgressListener NONE = (stage, bytes, sizeBytes) -> {};

  /**
   * Reports how many bytes of a stage are done. A stage begins with 0 bytes.
   *
   * <p>It is called often, and never by two threads at the same time.
   *
   * @param stage the name of the stage, as in the log
   * @param sizeBytes the total size; empty for downloads from Vault, which doesn't send it
   */
  void reached(String stage, long bytes, Optional<Long> sizeBytes);

  /** Returns a receiver for one stage of known size. */
  default LongConsumer forStage(String stage, long sizeBytes) {
    return bytes -> reached(stage, bytes, Optional.of(sizeBytes));
  }
}
