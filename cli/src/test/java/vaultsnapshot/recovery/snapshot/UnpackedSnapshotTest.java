package vaultsnapshot.recovery.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.EntrySizeLimit;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvPathCipher;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.ParallelScan;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.KvSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** Reads snapshots as the commands do: unpacked once, and then with jumps. */
final class UnpackedSnapshotTest {
  /** A pass reports once for each 256 KiB that it reads, and after each jump. */
  private final AtomicInteger reports = new AtomicInteger();

  private TempFile file;

  @BeforeEach
  void createFile(@TempDir Path folder) throws IOException {
    file = TempFile.createIn(folder);
  }

  @AfterEach
  void deleteFile() throws IOException {
    file.close();
  }

  @Test
  void jumpsLeaveOutNoWantedEntry() throws IOException {
    Random random = new Random(1);
    SortedSet<String> keys = new TreeSet<>();
    while (keys.size() < 400) {
      String start = random.nextInt(4) == 0 ? "1".repeat(5_000) : "";
      keys.add(start + Integer.toString(random.nextInt(3_000), 4));
    }
    SealedSnapshot.Archive archive =
        unpack(archive(keys.stream().map(key -> entry(key, 1 + random.nextInt(60_000))).toList()));
    for (String key : keys) {
      String prefix = key.substring(0, Math.max(1, key.length() - random.nextInt(3)));
      List<String> found = new ArrayList<>();
      try (EntryReader reader = new EntryReader(archive.open())) {
        while (reader.nextWithPrefix(prefix)) {
          found.add(reader.key());
        }
      }
      assertThat(found).isEqualTo(keys.stream().filter(each -> each.startsWith(prefix)).toList());

      Queue<String> shared = new ConcurrentLinkedQueue<>();
      ParallelScan.run(
          archive.open(),
          share -> {
            while (share.nextWithPrefix(prefix)) {
              shared.add(share.key());
            }
          });
      assertThat(shared).containsExactlyInAnyOrderElementsOf(found);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "second"})
  void failureOfEitherThreadIsReportedAndLeavesTheFileOpen(String failing) throws IOException {
    SealedSnapshot.Archive archive =
        unpack(archive(List.of(entry("first", 2 << 20), entry("second", 2 << 20))));
    IOException failure = new IOException("unreadable");
    ParallelScan.Worker worker =
        share -> {
          while (share.nextWithPrefix("")) {
            if (share.key().equals(failing)) {
              throw failure;
            }
          }
        };

    assertThatThrownBy(() -> ParallelScan.run(archive.open(), worker)).isSameAs(failure);
    try (EntryReader reader = new EntryReader(archive.open())) {
      assertThat(reader.seekTo("second")).isTrue();
    }
  }

  @Test
  void oneSecretIsFoundWithoutReadingTheOthers() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    KvSnapshot.write(out, 10_000);
    SealedSnapshot sealed = new SealedSnapshot(unpack(out.toByteArray()));
    try (UnsealedSnapshot opened =
        sealed.unseal(SealCipher.forKey(OpenableSnapshots.shamirKey()))) {
      assertThat(reports).as("to open it").hasValueLessThan(8);
      assertThat(value(opened, KvSnapshot.path(0))).isEqualTo(KvSnapshot.VALUE);
      assertThat(reports).as("to read a secret").hasValueLessThan(24);

      // Its name isn't where the engine would store it.
      assertThat(value(opened, KvSnapshot.path(77))).isEqualTo(KvSnapshot.VALUE);
    }
  }

  @Test
  void namesAreEncryptedAsBothProductsDo() throws IOException {
    for (UnsealedSnapshot snapshot :
        List.of(OpenableSnapshots.openBao(), OpenableSnapshots.vault())) {
      NamespaceReader root = snapshot.namespace("");
      int compared = 0;
      for (Mount engine : root.mounts()) {
        for (KvMount mount :
            KvMount.of(engine, root).filter(KvMount::isVersioned).stream().toList()) {
          try (EntryReader reader = root.openEntryReader()) {
            for (; reader.nextWithPrefix(mount.secretsPrefix()); compared++) {
              String name = KvMetadata.read(reader.key(), root.decrypt(reader)).name();
              assertThat(KvPathCipher.of(root, mount).orElseThrow().storageKeyOf(name))
                  .as(name)
                  .isEqualTo(reader.key());
            }
          }
        }
      }
      assertThat(compared).isPositive();
    }
  }

  @Test
  void entryAboveTheLimitIsVerifiedButNeverHeld() throws IOException {
    byte[] archive = archive(List.of(entry("logical/a/b", EntrySizeLimit.MAX_BYTES)));
    assertThat(ArchiveVerifier.verify(new ByteArrayInputStream(archive)).entryCount()).isEqualTo(1);
    assertThatThrownBy(() -> OpenableSnapshots.sealed(archive))
        .isInstanceOf(ExplainedException.class)
        .hasMessageContaining("at most 64 MiB");
    assertThatThrownBy(() -> unpack(archive)).hasMessageContaining("at most 64 MiB");
    assertThat(file.sizeBytes()).as("read before the refusal").isLessThan(1 << 20);
  }

  @Test
  void entriesThatDontMatchTheirChecksumAreRefused() {
    String sums = new ArchiveBuilder().state(entry("a", 1)).text(ArchiveBuilder.SUMS);
    byte[] archive = new ArchiveBuilder().state(entry("b", 1)).sums(sums).build();
    assertThatThrownBy(() -> unpack(archive))
        .isInstanceOf(DamagedArchiveException.class)
        .hasMessageContaining("state.bin");
  }

  private static String value(UnsealedSnapshot snapshot, String path) throws Exception {
    return OpenableSnapshots.secret(snapshot, path).data().get("value").getAsString();
  }

  private SealedSnapshot.Archive unpack(byte[] archive) throws IOException {
    UnpackedArchive unpacked = new UnpackedArchive(new ByteArrayInputStream(archive), file);
    return () -> unpacked.openCursor(_ -> reports.incrementAndGet(), () -> {});
  }

  private static byte[] entry(String key, int valueBytes) {
    return SyntheticSnapshot.entry(key.getBytes(UTF_8), new byte[valueBytes]);
  }

  private static byte[] archive(List<byte[]> entries) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    SyntheticSnapshot.write(out, entries, 1);
    return out.toByteArray();
  }
}
