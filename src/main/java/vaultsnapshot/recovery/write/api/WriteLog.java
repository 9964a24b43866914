package vaultsnapshot.recovery.write.api;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.Step;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.snapshot.FullPath;

/** Makes writes, and remembers which ones failed. A failure doesn't stop the others. */
public final class WriteLog {
  private final DataApi api;
  private final IntConsumer progress;
  private final AtomicInteger done = new AtomicInteger();
  private final Map<FullPath, String> failures = new ConcurrentSkipListMap<>();

  public WriteLog(DataApi api, IntConsumer progress) {
    this.api = api;
    this.progress = progress;
  }

  /**
   * Returns whether the write was made.
   *
   * @throws IOException if Vault doesn't answer at all, so that thousands of writes needn't time
   *     out
   */
  public boolean attempt(FullPath path, Step write) throws IOException, InterruptedException {
    return attemptPart(
        path,
        () -> {
          write.run();
          progress.accept(done.incrementAndGet());
        });
  }

  /** Like {@link #attempt}, for a step that doesn't count as progress. */
  boolean attemptPart(FullPath path, Step step) throws IOException, InterruptedException {
    try {
      step.run();
      return true;
    } catch (ExplainedException failure) {
      failures.put(path, Failures.message(failure));
      stopInOutage(api, failure);
      return false;
    }
  }

  public Map<FullPath, String> failures() {
    return Collections.unmodifiableMap(failures);
  }

  /** Fails if Vault doesn't answer at all, so that thousands of requests needn't time out. */
  public static void stopInOutage(DataApi api, ExplainedException failure)
      throws IOException, InterruptedException {
    if (failure.canRetry()) {
      api.read("auth/token/lookup-self");
    }
  }
}
