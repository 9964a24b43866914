package vaultsnapshot.core.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.servers.Waiting;

final class IoSupplierTest {
  private final AtomicInteger runCount = new AtomicInteger();

  @Test
  void concurrentFirstCallsShareOneRun() throws Exception {
    CountDownLatch mayEnd = new CountDownLatch(1);
    IoSupplier<Integer> cached =
        IoSupplier.memoize(() -> {
          int number = runCount.incrementAndGet();
          mayEnd.await();
          return number;
        });
    List<FutureTask<Integer>> calls =
        List.of(new FutureTask<>(cached::get), new FutureTask<>(cached::get));

    for (FutureTask<Integer> call : calls) {
      Thread thread = Thread.ofPlatform().start(call);
      Waiting.until(
          "the call", Duration.ofMinutes(1), () -> thread.getState() == Thread.State.WAITING);
    }
    mayEnd.countDown();

    assertThat(List.of(calls.getFirst().get(), calls.getLast().get())).containsOnly(1);
    assertThat(runCount).hasValue(1);
  }

  @Test
  void failureIsNotCached() throws Exception {
    IoSupplier<Integer> cached =
        IoSupplier.memoize(() -> {
          if (runCount.incrementAndGet() == 1) {
            throw new IOException("no leader");
          }
          return runCount.get();
        });

    assertThatThrownBy(cached::get).hasMessage("no leader");
    assertThat(List.of(cached.get(), cached.get())).containsOnly(2);
  }
}
