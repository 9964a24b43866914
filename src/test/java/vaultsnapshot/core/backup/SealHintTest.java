package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** A cluster that can't use its seal goes on working, but each of its snapshots ends early. */
final class SealHintTest {
  @ParameterizedTest
  @ValueSource(strings = {"stream", "tmp"})
  void failedBackupPointsToTheSeal(String staging, @TempDir Path temporary) {
    byte[] snapshot = SyntheticSnapshot.small(1);
    try (BackupFixture backup = new BackupFixture(1, temporary)) {
      backup.vault().serveSnapshot(Arrays.copyOf(snapshot, snapshot.length / 2));

      assertThat(
              backup
                  .with("STAGING", staging)
                  .failure(BackupFixture.scheduled("2026-11-22T02:00:00Z")))
          .hasMessageContaining("check that Vault can use its KMS key");
    }
  }
}
