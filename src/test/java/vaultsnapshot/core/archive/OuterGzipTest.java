package vaultsnapshot.core.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.gzip;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

final class OuterGzipTest {
  private final Random random = Seed.random();

  @Test
  void onlyASecondLayerIsRemoved() throws IOException {
    for (int round = 0; round < 30; round++) {
      byte[] content = new byte[random.nextInt(1 << random.nextInt(20)) + 1];
      random.nextBytes(content);
      content[0] = 0;
      byte[] once = gzip(content);

      assertThat(strip(content)).isEqualTo(content);
      assertThat(strip(once)).isEqualTo(once);
      assertThat(strip(gzip(once))).isEqualTo(once);
    }
  }

  @Test
  void checksumsCoverTheStoredBytes() throws IOException {
    byte[] stored = gzip(SyntheticSnapshot.ofAtLeast(600_000, 7));

    VerifiedSnapshot verified = OuterGzip.verify(new ByteArrayInputStream(stored), () -> {});

    assertThat(verified.sha256()).isEqualTo(Sha256.hex(stored));
    assertThat(verified.sizeBytes()).isEqualTo(stored.length);
    assertThat(verified.meta().index()).isEqualTo(7);
  }

  @Test
  void truncatedOrExtendedFileFails() {
    byte[] stored = gzip(SyntheticSnapshot.small(7));
    List<Integer> lengths =
        new ArrayList<>(List.of(stored.length - 1, stored.length - 8, stored.length + 1));
    random.ints(50, 0, stored.length).forEach(lengths::add);

    for (int length : lengths) {
      assertThatThrownBy(() ->
              OuterGzip.verify(new ByteArrayInputStream(Arrays.copyOf(stored, length)), () -> {}))
          .as("%d bytes", length)
          .isInstanceOf(DamagedArchiveException.class);
    }
  }

  private static byte[] strip(byte[] stored) throws IOException {
    try (InputStream in = OuterGzip.stripIfPresent(new ByteArrayInputStream(stored))) {
      return in.readAllBytes();
    }
  }
}
