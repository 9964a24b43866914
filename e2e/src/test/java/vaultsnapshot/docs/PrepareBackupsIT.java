package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.dated;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Shell;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** Runs the scripts of docs/recover/prepare-backups.md with the real programs. */
final class PrepareBackupsIT {
  @TempDir private Path folder;
  private Page page;

  @BeforeEach
  void saveScriptsAndSnapshots() throws IOException {
    page = Page.read("docs/recover/prepare-backups.md");
    Files.writeString(folder.resolve("unpack.sh"), page.section("Unpack").blocks("bash"));
    Files.writeString(folder.resolve("versions.sh"), page.section("Download").blocks("bash"));
    Files.createDirectories(folder.resolve("packed/a b"));
    for (int i = 1; i <= 3; i++) {
      Files.write(
          Files.createDirectory(folder.resolve("day" + i)).resolve("raft.snap"),
          dated(SyntheticSnapshot.small(i), Instant.parse("2026-01-0" + i + "T00:00:00Z")));
    }
  }

  @Test
  void tarballsWithTheSameNamesAreUnpackedDespiteABrokenOne() throws Exception {
    String screen =
        type(
            """
            tar -czf packed/vault.tar.gz day1
            tar -czf 'packed/a b/vault.tar.gz' day2
            touch -d 2026-01-05T00:00:00Z packed/vault.tar.gz
            cp day3/raft.snap packed/plain.tar.gz
            head -c 3000 packed/vault.tar.gz > packed/broken.tgz
            """
                + page.command("bash unpack.sh")
                + " || echo status=$?");

    assertThat(screen).containsPattern("Skipped .*broken.tgz").contains("status=1");
    assertThat(folder.resolve("snapshots").toFile().listFiles())
        .extracting(File::lastModified)
        .contains(Instant.parse("2026-01-05T00:00:00Z").toEpochMilli());
    assertHasAllSnapshots("snapshots");
  }

  @Test
  void gpgIsDecryptedInsideAndOutsideOfTar() throws Exception {
    typeWith(
        "gpg",
        """
        trap 'gpgconf --kill gpg-agent' EXIT
        gpg --batch --passphrase '' --quick-generate-key backup future-default
        gpg -e -r backup < day1/raft.snap > packed/raft.snap.gpg
        tar -czf - day2 | gpg -e -r backup > packed/vault-2.gpg
        gpg -e -r backup day3/raft.snap
        tar -czf packed/vault.tgz day3/raft.snap.gpg
        """
            + page.command("bash unpack.sh"));

    assertHasAllSnapshots("snapshots");
  }

  @Test
  void ageIsDecrypted() throws Exception {
    typeWith(
        "age",
        """
        age-keygen -o key
        export AGE_IDENTITY=key
        age -e -i key -o packed/raft.snap.age day1/raft.snap
        tar -cf - day2 day3 | age -e -i key -o packed/vault.tar.age
        """
            + page.command("bash unpack.sh"));

    assertHasAllSnapshots("snapshots");
  }

  @Test
  void versionsOfExactlyOneKeyAreDownloaded() throws Exception {
    LocalAws aws = LocalAws.shared();
    S3Client s3 = aws.s3();
    String bucket = aws.createUniqueBucket("versions");
    for (String day : List.of("day1", "day2", "day3")) {
      for (String key : List.of("vault/raft.snap", "vault/raft.snap.staging")) {
        s3.putObject(put -> put.bucket(bucket).key(key), folder.resolve(day + "/raft.snap"));
      }
    }
    s3.deleteObject(delete -> delete.bucket(bucket).key("vault/raft.snap"));

    String command = page.command("bash versions.sh").replace("my-backups", bucket);
    Shell.BASH.type(
        Shell.awsCli(aws) + "export -f aws\n" + command + "\n", folder, aws.environment());

    assertHasAllSnapshots("versions");
    assertThat(Files.getLastModifiedTime(folder.resolve("versions/1-raft.snap")))
        .isGreaterThanOrEqualTo(Files.getLastModifiedTime(folder.resolve("versions/3-raft.snap")));
  }

  private void typeWith(String tool, String commands) throws Exception {
    Shell.BASH.type(
        commands + "\n",
        folder,
        Map.of("PATH", InstalledTools.encryptionTool(tool) + ":" + System.getenv("PATH")));
  }

  private String type(String commands) throws Exception {
    return Shell.BASH.type(commands + "\n", folder, Map.of());
  }

  private void assertHasAllSnapshots(String name) throws IOException {
    Path directory = folder.resolve(name);
    TestCommandLine cli = new TestCommandLine(Map.of());

    assertThat(cli.run(List.of(), "verify", "--all", "--json", "--history", directory.toString()))
        .isZero();
    assertThat(cli.out()).contains("2026-01-01T", "2026-01-02T", "2026-01-03T");
    assertThat(directory.toFile().list()).hasSize(3);
    assertThat(Files.getPosixFilePermissions(directory))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }
}
