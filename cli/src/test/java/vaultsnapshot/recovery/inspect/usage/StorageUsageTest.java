package vaultsnapshot.recovery.inspect.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.snapshots.KvSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

final class StorageUsageTest {
  @AutoClose private TempFile scratch;

  @BeforeEach
  void createFile(@TempDir Path folder) throws IOException {
    scratch = TempFile.createIn(folder);
  }

  @Test
  void eachVersionCountsToTheFolderOfItsSecret() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    KvSnapshot.write(out, 10_000);
    try (UnsealedSnapshot opened =
        OpenableSnapshots.sealed(out.toByteArray())
            .unseal(SealCipher.forKey(OpenableSnapshots.shamirKey()))) {
      assertThat(StorageUsage.of(opened, scratch).kvPaths())
          .filteredOn(folder -> folder.name().startsWith("secret/team-"))
          .hasSize(100)
          .allMatch(folder -> folder.entries() == 200);
    }
  }

  /** A secret of KV v2 has its metadata and an entry for each version. */
  @Test
  void foldersOfSeveralEnginesAreCounted() throws IOException {
    try (UnsealedSnapshot opened = OpenableSnapshots.openBao()) {
      assertThat(StorageUsage.of(opened, scratch).kvPaths())
          .map(folder -> folder.name() + " " + folder.entries())
          .containsExactlyInAnyOrder(
              "upgraded/k/ 7",
              "secret/app/ 4",
              "secret/team/ünï/ 2",
              "secret/after/ 2",
              "a/deep/mount/b/ 2",
              "old/x/ 1",
              "old/ключ/ 1");
    }
  }

  @Test
  void leaseAndItsEntryBelowTheTokenAreBothLeases() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    SyntheticSnapshot.write(
        out,
        Stream.of("sys/expire/id/pki/issue/web/1", "sys/expire/token/t/1")
            .map(key -> SyntheticSnapshot.entry(key.getBytes(StandardCharsets.UTF_8), new byte[1]))
            .toList(),
        1);
    assertThat(StorageUsage.of(OpenableSnapshots.sealed(out.toByteArray()), scratch).categories())
        .map(part -> part.name() + " " + part.entries())
        .containsExactly("leases 2");
  }

  /**
   * Some versions have no entry, and some entries no secret. The second engine has the same hashes.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 32_768, 100_000})
  void versionsAreFoundInAllBatches(int count) throws IOException {
    KvVersionIndex versions = new KvVersionIndex(scratch);
    for (int engine = 0; engine < 2; engine++) {
      Random random = new Random(count);
      SortedMap<Long, Optional<Integer>> entries = new TreeMap<>(Long::compareUnsigned);
      versions.clear();
      for (int i = 0; i < count; i++) {
        long hash = random.nextLong();
        versions.add(hash, i + engine);
        if (i % 10 != 9) {
          entries.put(hash, Optional.of(i + engine));
        }
        entries.put(hash + 1, Optional.empty());
      }
      entries.put(0L, Optional.empty());
      List<Optional<Integer>> found = new ArrayList<>();
      for (long hash : entries.keySet()) {
        found.add(versions.find(hash));
      }
      assertThat(found).isEqualTo(List.copyOf(entries.values()));
    }
  }

  @Test
  void versionsLeaveTheMemoryBeforeTheFirstIsAskedFor() throws IOException {
    KvVersionIndex versions = new KvVersionIndex(scratch);
    for (int i = 0; i < 100_000; i++) {
      versions.add(i, 0);
    }
    assertThat(scratch.sizeBytes() / 12).isGreaterThan(100_000 - 32_768);
  }
}
