package vaultsnapshot.recovery.snapshot.unpacked;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** The archives are large enough for the threads to start. */
final class UnpackedArchiveTest {
  private final byte[] archive = SyntheticSnapshot.ofAtLeast(5_000_000, 7);
  @TempDir private Path folder;

  @Test
  void unpackedFileHasAllEntries() throws IOException {
    try (TempFile file = TempFile.createIn(folder)) {
      UnpackedArchive unpacked = new UnpackedArchive(new ByteArrayInputStream(archive), file);
      assertThat(unpacked.raftIndex()).isEqualTo(7);
      byte[] sums = unpacked.openCursor(_ -> {}, () -> {}).readSums();
      assertThat(new String(sums, UTF_8)).contains(Sha256.hex(file.open().readAllBytes()));
    }
  }

  @Test
  void changedByteIsNoticed() throws IOException {
    byte[] tar = ArchiveBuilder.gunzip(archive);
    int inValue = tar.length / 2;
    tar[inValue]++;
    byte[] changed = ArchiveBuilder.gzip(tar, Deflater.NO_COMPRESSION);
    try (TempFile file = TempFile.createIn(folder)) {
      assertThatThrownBy(() -> new UnpackedArchive(new ByteArrayInputStream(changed), file))
          .hasMessageContaining("SHA-256");
    }
  }
}
