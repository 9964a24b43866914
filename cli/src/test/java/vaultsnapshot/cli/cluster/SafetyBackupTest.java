package vaultsnapshot.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SafetyBackupTest {
  /** Scripts restore several clusters at once from one folder. */
  @Test
  void backupsOfTheSameSecondGetFilesOfTheirOwn(@TempDir Path folder) throws IOException {
    Path first = Files.writeString(SafetyBackup.createFile(folder, Instant.EPOCH), "first");
    Path second = SafetyBackup.createFile(folder, Instant.EPOCH);

    assertThat(first).hasFileName("19700101T000000Z-before-restore.snap").hasContent("first");
    assertThat(second).hasFileName("19700101T000000Z-2-before-restore.snap").isEmptyFile();
  }

  @Test
  void folderThatCantBeWrittenIsNamed(@TempDir Path folder) {
    assertThatThrownBy(() -> SafetyBackup.createFile(folder.resolve("missing"), Instant.EPOCH))
        .hasMessageContaining("Run the command in a writable directory");
  }
}
