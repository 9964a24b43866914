package vaultsnapshot.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TempFileTest {
  private static final byte[] BYTES = randomBytes(100_000);
  private static final long RESERVE_BYTES = 16L << 20;

  @TempDir private Path directory;

  @Test
  void fileCanBeReadSeveralTimes() throws Exception {
    try (TempFile file = TempFile.createIn(directory)) {
      stage(file);
      assertThat(file.open().readAllBytes()).isEqualTo(BYTES);
      assertThat(file.open().readAllBytes()).isEqualTo(BYTES);
    }
  }

  @Test
  void fileCanBeReadTwiceAtTheSameTime() throws Exception {
    try (TempFile file = TempFile.createIn(directory)) {
      stage(file);
      InputStream first = file.open();
      assertThat(first.read(new byte[50_000], 0, 50_000)).isEqualTo(50_000);
      assertThat(file.open().readAllBytes()).isEqualTo(BYTES);
      assertThat(first.readAllBytes()).hasSize(BYTES.length - 50_000);
    }
  }

  @Test
  void fileHasNoNameInTheDirectory() throws Exception {
    try (TempFile file = TempFile.createIn(directory)) {
      stage(file);
      assertThat(directory).isEmptyDirectory();
    }
  }

  @Test
  void closedFileCannotBeRead() throws Exception {
    TempFile file = TempFile.createIn(directory);
    stage(file);
    InputStream source = file.open();
    file.close();
    assertThatExceptionOfType(ClosedChannelException.class).isThrownBy(() -> source.readAllBytes());
  }

  @Test
  void errorForFullDirectoryShowsNeededSpace() throws Exception {
    AtomicLong free = new AtomicLong(RESERVE_BYTES + 1000);
    LongSupplier shrinking = () -> free.getAndAdd(-600);
    try (TempFile file = new TempFile(directory, shrinking)) {
      assertThatThrownBy(() -> stage(file))
          .is(PERMANENT)
          .hasMessage(
              "%s is too small for the snapshot: it has 16.8 MB free, and needs at least 200 B more. Set TMPDIR to another directory. When taking a backup, you can set STAGING=stream instead (stack parameter Staging), which needs no disk space"
                  .formatted(directory));
    }
  }

  @Test
  void missingDirectoryIsAnError() {
    assertThatThrownBy(() -> TempFile.createIn(directory.resolve("missing")))
        .is(PERMANENT)
        .hasMessageContaining("missing: The directory doesn't exist. Set TMPDIR");
  }

  private static void stage(TempFile file) throws IOException {
    for (int position = 0; position < BYTES.length; position += 600) {
      file.write(BYTES, position, Math.min(600, BYTES.length - position));
    }
  }

  private static byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    new Random(2).nextBytes(bytes);
    return bytes;
  }
}
