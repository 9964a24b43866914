package vaultsnapshot.core.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;
import vaultsnapshot.support.snapshots.Verification;

/** The archives are large enough for the threads to start. */
final class SeveralCoresTest {
  private final byte[] archive = SyntheticSnapshot.ofAtLeast(5_000_000, 7);

  @Test
  void resultIsTheSameAsOnOneCore() throws IOException {
    assertThat(verify(archive)).isEqualTo(Verification.of(archive));
  }

  @Test
  void changedByteIsNoticed() throws IOException {
    byte[] tar = ArchiveBuilder.gunzip(archive);
    int inValue = tar.length / 2;
    tar[inValue]++;
    byte[] changed = ArchiveBuilder.gzip(tar, Deflater.NO_COMPRESSION);
    assertThatThrownBy(() -> verify(changed)).hasMessageContaining("SHA-256");
  }

  private static VerifiedSnapshot verify(byte[] archive) throws IOException {
    return ArchiveVerifier.verify(
        new ByteArrayInputStream(archive), Threading.PARALLEL, new SealFingerprint.Collector());
  }
}
