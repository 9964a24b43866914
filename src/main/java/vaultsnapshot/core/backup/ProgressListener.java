package vaultsnapshot.core.backup;

import java.util.Optional;
import java.util.function.LongConsumer;

/** Receives the progress of a backup's long stages, such as the download and the upload. */
@FunctionalInterface
public interface ProgressListener {
  ProgressListener NONE = (stage, bytes, sizeBytes) -> {};

  /**
   * Reports how many bytes of a stage are done. A stage begins with a call for 0 bytes. Calls are
   * frequent, but never concurrent.
   *
   * @param stage the name of the stage, as in the log
   * @param sizeBytes the total size; empty for downloads from Vault, which doesn't send a size
   */
  void onProgress(String stage, long bytes, Optional<Long> sizeBytes);

  /** Returns a callback that reports the bytes done so far in one stage of known size. */
  default LongConsumer forStage(String stage, long sizeBytes) {
    return bytes -> onProgress(stage, bytes, Optional.of(sizeBytes));
  }
}
