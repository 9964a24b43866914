package vaultsnapshot.core.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.Machine;

final class RepackedFileTest {
  private static final Path SNAPSHOT = Path.of("src/test/resources/openbao-2.7.2/snapshot.snap");

  @TempDir private Path folder;

  /** The printed command repairs the file. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "gunzip < ../original > \"it's one.snap\"",
        "gzip < ../original > \"it's one.snap\"",
        "mkdir a && tar -xzf ../original -C a && tar -czf \"it's one.snap\" -C a .",
        "mkdir a && tar -xzf ../original -C a && tar -czf \"it's one.snap\" a",
        "mkdir a && tar -xzf ../original -C a && cd a && tar -czf \"../it's one.snap\" *",
        "cp ../original 'raft 1.snap' && zip -q a.zip 'raft 1.snap' && mv a.zip \"it's one.snap\"",
        "mkdir a && cp ../original a/raft.snap && zip -qr a.zip a && mv a.zip \"it's one.snap\"",
        "cp ../original raft.snap && echo > README && zip -q a.zip README raft.snap && mv a.zip \"it's one.snap\"",
        "xz < ../original > \"it's one.snap\"",
        "zstd < ../original > \"it's one.snap\"",
        "bzip2 < ../original > \"it's one.snap\"",
        "base64 < ../original > \"it's one.snap\""
      })
  void repackedSnapshotCanBeRepaired(String command) throws Exception {
    Stream.of("zip", "xz", "zstd", "bzip2")
        .filter(program -> (" " + command).contains(" " + program + " "))
        .forEach(Machine::assumeProgram);
    Path work = Files.createDirectory(folder.resolve("work"));
    Files.copy(SNAPSHOT, folder.resolve("original"));
    run(work, command);
    String advice = RepackedFile.advice(work.resolve("it's one.snap")).orElseThrow();
    run(work, advice.substring(advice.indexOf('\n')));
    try (InputStream repaired = Files.newInputStream(work.resolve("repaired.snap"))) {
      assertThat(ArchiveVerifier.verify(repaired).entries()).isPositive();
    }
  }

  @Test
  void pointerOfGitLfsIsExplained() throws IOException {
    String pointer = "version https://git-lfs.github.com/spec/v1\noid sha256:4d7a2146\nsize 9\n";
    assertThat(RepackedFile.advice(Files.writeString(folder.resolve("raft.snap"), pointer)).get())
        .contains("pointer to a file in Git LFS", "git lfs smudge < ");
  }

  @Test
  void otherFilesGetNoAdvice() throws IOException {
    assertThat(RepackedFile.advice(SNAPSHOT)).isEmpty();
    assertThat(RepackedFile.advice(Files.writeString(folder.resolve("text"), "{}")))
        .isEqualTo(Optional.empty());
  }

  private static void run(Path folder, String command) throws Exception {
    Process shell =
        new ProcessBuilder("bash", "-ec", command).directory(folder.toFile()).inheritIO().start();
    assertThat(shell.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(shell.exitValue()).as(command).isZero();
  }
}
