package vaultsnapshot.recovery.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** The CLI reads only sorted records, and backups accept any order. */
final class RecordOrderTest {
  private static final String UNSORTED = "its records aren't sorted";
  private static final byte[] VALUE = new byte[20_000];

  @TempDir private Path folder;

  @Test
  void anySwapOrRepetitionIsRefused() throws IOException {
    Random random = Seed.random();
    for (int round = 0; round < 20; round++) {
      List<byte[]> keys = sortedKeys(random);
      assertThat(readUnpacked(archiveOf(keys))).isNotNull();
      assertThat(OpenableSnapshots.sealed(archiveOf(keys))).isNotNull();

      int at = random.nextInt(keys.size() - 1);
      if (random.nextBoolean()) {
        Collections.swap(keys, at, at + 1);
      } else {
        keys.add(at, keys.get(at));
      }
      byte[] unsorted = archiveOf(keys);

      assertThatThrownBy(() -> readUnpacked(unsorted)).hasMessageContaining(UNSORTED);
      assertThatThrownBy(() -> OpenableSnapshots.sealed(unsorted)).hasMessageContaining(UNSORTED);
      assertThat(ArchiveVerifier.verify(new ByteArrayInputStream(unsorted)).entryCount())
          .isEqualTo(keys.size());
    }
  }

  /** Protobuf takes the last of two fields, and the index of an unpacked archive the first. */
  @Test
  void recordWithTwoKeysIsRefused() {
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    SyntheticSnapshot.field(entry, 1, "a".getBytes(UTF_8));
    SyntheticSnapshot.field(entry, 2, new byte[1]);
    SyntheticSnapshot.field(entry, 1, "b".getBytes(UTF_8));
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    state.write(entry.size());
    state.writeBytes(entry.toByteArray());

    assertThatThrownBy(() -> readUnpacked(new ArchiveBuilder().state(state.toByteArray()).build()))
        .hasMessageContaining(UNSORTED);
  }

  /** Readers jump over this prefix. The keys have bytes above 127, and some differ only late. */
  private static List<byte[]> sortedKeys(Random random) {
    SortedSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    while (keys.size() < 40) {
      String start = "logical/" + "x".repeat(random.nextBoolean() ? 0 : 32_000);
      keys.add((start + (char) random.nextInt(1, 0x800)).getBytes(UTF_8));
    }
    return new ArrayList<>(keys);
  }

  private static byte[] archiveOf(List<byte[]> keys) {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    keys.forEach(key -> state.writeBytes(SyntheticSnapshot.entry(key, VALUE)));
    return new ArchiveBuilder().state(state.toByteArray()).build();
  }

  private SealedSnapshot readUnpacked(byte[] archive) throws IOException {
    try (TempFile file = TempFile.createIn(folder)) {
      UnpackedArchive unpacked = new UnpackedArchive(new ByteArrayInputStream(archive), file);
      return new SealedSnapshot(() -> unpacked.openCursor(_ -> {}, () -> {}));
    }
  }
}
