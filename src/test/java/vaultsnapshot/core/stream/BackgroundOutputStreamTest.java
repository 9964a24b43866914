package vaultsnapshot.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.core.stream.BackgroundOutputStream.BUFFER_BYTES;
import static vaultsnapshot.core.stream.BackgroundOutputStream.MAX_PENDING;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.tasks.IoRunnable;

final class BackgroundOutputStreamTest {
  private static final int MORE_THAN_FITS = (MAX_PENDING + 3) * BUFFER_BYTES;

  private final CompletableFuture<Thread> writer = new CompletableFuture<>();

  @ParameterizedTest
  @ValueSource(ints = {0, 1, BUFFER_BYTES, BUFFER_BYTES + 1, 3 * MORE_THAN_FITS + 7})
  void allBytesArriveInTheirOrder(int size) throws IOException {
    byte[] content = new byte[size];
    Random random = new Random(size);
    random.nextBytes(content);
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    try (OutputStream out = new BackgroundOutputStream(received)) {
      for (int done = 0; done < size; ) {
        int step = Math.min(size - done, random.nextInt(2 * BUFFER_BYTES));
        out.write(content, done, step);
        done += step;
      }
      out.flush();
    }
    assertThat(Arrays.mismatch(received.toByteArray(), content)).isEqualTo(-1);
  }

  @Test
  void failureReachesEachLaterFlush() throws IOException {
    try (OutputStream out = writingWith(this::failOnce)) {
      out.write(new byte[2 * BUFFER_BYTES]);
      assertThatThrownBy(out::flush).hasMessage("The disk is full");
      assertThatThrownBy(out::flush).hasMessage("The disk is full");
    }
  }

  @Test
  void failureEndsALongWrite() throws IOException {
    try (OutputStream out = writingWith(this::failOnce)) {
      assertThatThrownBy(() -> out.write(new byte[MORE_THAN_FITS])).hasMessage("The disk is full");
    }
  }

  @Test
  void interruptionEndsTheWaitAndClosingEndsTheThread() throws Exception {
    try (OutputStream out = writingWith(this::block)) {
      out.write(new byte[BUFFER_BYTES]);
      assertThat(writer.get()).isNotEqualTo(Thread.currentThread());
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> out.write(new byte[MORE_THAN_FITS]))
          .isInstanceOf(ClosedByInterruptException.class);
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(writer.get().join(Duration.ofMinutes(1))).isTrue();
  }

  private void failOnce() throws IOException {
    if (writer.complete(Thread.currentThread())) {
      throw new IOException("The disk is full");
    }
  }

  private void block() throws InterruptedException {
    writer.complete(Thread.currentThread());
    new CountDownLatch(1).await();
  }

  private static OutputStream writingWith(IoRunnable write) {
    return new BackgroundOutputStream(
        new OutputStream() {
          @Override
          public void write(int single) {
            throw new UnsupportedOperationException();
          }

          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
              write.run();
            } catch (InterruptedException closed) {
              throw new InterruptedIOException();
            }
          }
        });
  }
}
