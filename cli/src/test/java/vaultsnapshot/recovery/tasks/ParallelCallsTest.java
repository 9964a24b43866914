package vaultsnapshot.recovery.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class ParallelCallsTest {
  /** With two threads, the third call only begins after the second has ended. */
  private final CountDownLatch thirdHasBegun = new CountDownLatch(1);

  private void letSecondEndFirst(int input) throws InterruptedException {
    if (input == 1) {
      thirdHasBegun.await();
    } else if (input == 3) {
      thirdHasBegun.countDown();
    }
  }

  @Test
  void resultsKeepTheOrderOfTheInputs() throws Exception {
    List<Integer> results =
        ParallelCalls.map(
            2,
            List.of(1, 2, 3),
            input -> {
              letSecondEndFirst(input);
              return input * 10;
            });

    assertThat(results).containsExactly(10, 20, 30);
  }

  @Test
  void firstInputThatFailsDecidesTheError() {
    List<Integer> received = new ArrayList<>();
    IoFunction<Integer, Integer> call =
        input -> {
          letSecondEndFirst(input);
          if (input == 1 || input == 2) {
            throw new IOException("input " + input);
          }
          return input;
        };

    assertThatThrownBy(
            () -> ParallelCalls.forEachInOrder(2, List.of(0, 1, 2, 3), call, received::add))
        .hasMessage("input 1");
    assertThat(received).containsExactly(0);
  }

  @Test
  void noCallBeginsAfterAnInterrupt() {
    List<String> added = new ArrayList<>();

    assertThatThrownBy(() ->
            ParallelCalls.run(calls -> {
              Thread.currentThread().interrupt();
              calls.add(() -> {});
              added.add("call");
            }))
        .isInstanceOf(InterruptedException.class);
    assertThat(added).isEmpty();
  }

  @Test
  void interruptIsThrownEvenIfNothingIsLeftToWaitFor() {
    assertThatThrownBy(() -> ParallelCalls.run(_ -> Thread.currentThread().interrupt()))
        .isInstanceOf(InterruptedException.class);
  }
}
