package vaultsnapshot.core.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;

import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class DeadlineCallTest {
  private final CountDownLatch aborted = new CountDownLatch(1);

  @Test
  void interruptEndsCall() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> block(Instant.now().plusSeconds(60)))
        .isInstanceOf(InterruptedException.class);

    assertThat(aborted.getCount()).isZero();
  }

  @Test
  void deadlineEndsCall() {
    assertThatThrownBy(() -> block(Instant.now().plusSeconds(3))).is(PERMANENT);

    assertThat(aborted.getCount()).isZero();
  }

  private void block(Instant deadline) throws Exception {
    DeadlineCall.run(
        () -> {
          aborted.await();
          return true;
        },
        deadline,
        aborted::countDown);
  }
}
