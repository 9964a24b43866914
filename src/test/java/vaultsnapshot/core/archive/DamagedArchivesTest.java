package vaultsnapshot.core.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.Verification;

/** Damages real snapshots at random places. {@code -Dsamples=N} sets the number of copies. */
final class DamagedArchivesTest {
  private static final int SAMPLES = Integer.getInteger("samples", 2_000);

  @ParameterizedTest
  @MethodSource("snapshots")
  void truncatedSnapshotIsRefused(byte[] snapshot) throws IOException {
    for (int length : new Random().ints(SAMPLES, 0, snapshot.length).toArray()) {
      assertThat(Verification.refuses(Arrays.copyOf(snapshot, length)))
          .as("the first %d of %d bytes are refused", length, snapshot.length)
          .isTrue();
    }
  }

  /** Some bits have no effect, such as the time in the gzip header. */
  @ParameterizedTest
  @MethodSource("snapshots")
  void flippedBitIsRefusedOrHasNoEffect(byte[] snapshot) throws IOException {
    byte[] content = ArchiveBuilder.gunzip(snapshot);
    for (int bit : new Random().ints(SAMPLES, 0, snapshot.length * 8).toArray()) {
      byte[] damaged = snapshot.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      assertThat(
              Verification.refuses(damaged)
                  || Arrays.equals(ArchiveBuilder.gunzip(damaged), content))
          .as("with bit %d flipped, it is refused or has the same content", bit)
          .isTrue();
    }
  }

  static Stream<byte[]> snapshots() {
    return Stream.of(RealSnapshots.vault(), RealSnapshots.openBao());
  }
}
