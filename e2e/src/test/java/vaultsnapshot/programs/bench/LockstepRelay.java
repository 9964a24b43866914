package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import vaultsnapshot.support.fakes.LoopbackServer;

/**
 * Delays requests, and passes them on in batches. A batch leaves once the previous one is answered,
 * and the CLI has neither sent a request nor used the CPU for the delay. So each batch is one round
 * trip that had to wait for the last, and their number hardly depends on the machine's load.
 */
final class LockstepRelay {
  private final Duration delay;
  private final List<List<RecordedRequest>> batches = new ArrayList<>();
  private final List<RecordedRequest> waiting = new ArrayList<>();
  private int unansweredCount;
  private long lastActivityNanos;
  private Duration lastCpuTime = Duration.ZERO;

  LockstepRelay(Duration delay) {
    this.delay = delay;
  }

  /** Returns a handler that delays each request. All handlers of a relay share its batches. */
  LoopbackServer.Handler before(LoopbackServer.Handler server) {
    return delay.isZero() ? server : request -> relay(request, server);
  }

  /** Returns the batches since the last call. Call it while no command runs. */
  synchronized List<List<RecordedRequest>> takeBatches() {
    List<List<RecordedRequest>> taken = List.copyOf(batches);
    batches.clear();
    return taken;
  }

  private MockResponse relay(RecordedRequest request, LoopbackServer.Handler server)
      throws IOException, InterruptedException {
    awaitBatch(request);
    try {
      return server.answer(request);
    } finally {
      markAnswered();
    }
  }

  private synchronized void awaitBatch(RecordedRequest request) throws InterruptedException {
    waiting.add(request);
    lastActivityNanos = System.nanoTime();
    int batchNumber = batches.size();
    while (batches.size() == batchNumber) {
      long nanosLeft = lastActivityNanos + delay.toNanos() - System.nanoTime();
      if (unansweredCount > 0) {
        wait();
      } else if (nanosLeft > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, nanosLeft);
      } else if (hasCliUsedCpu()) {
        lastActivityNanos = System.nanoTime();
      } else {
        batches.add(List.copyOf(waiting));
        unansweredCount = waiting.size();
        waiting.clear();
        notifyAll();
      }
    }
  }

  /** Compares with the last call. The CLI is the only JVM that the benchmark starts. */
  private boolean hasCliUsedCpu() {
    Duration before = lastCpuTime;
    lastCpuTime =
        ProcessHandle.current()
            .descendants()
            .map(ProcessHandle::info)
            .filter(process -> process.command().orElse("").endsWith("/java"))
            .flatMap(process -> process.totalCpuDuration().stream())
            .reduce(Duration.ZERO, Duration::plus);
    return !lastCpuTime.equals(before);
  }

  private synchronized void markAnswered() {
    unansweredCount--;
    lastActivityNanos = System.nanoTime();
    notifyAll();
  }
}
