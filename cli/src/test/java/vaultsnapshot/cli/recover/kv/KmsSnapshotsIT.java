package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.kv.KvCluster.commandLine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.FakeKms;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Reads and recovers secrets from snapshots that AWS KMS has sealed. */
final class KmsSnapshotsIT {

  @TempDir private static Path folder;
  @AutoClose private static KvCluster vault;

  @BeforeAll
  static void start() {
    vault = new KvCluster(folder);
  }

  @Test
  void awsKmsOpensSnapshot() throws IOException, InterruptedException {
    try (FakeKms kms = new FakeKms("awskms-keys.json")) {
      Result read =
          new CommandLineProcess(folder, kms.environment())
              .run(
                  "kv",
                  "list",
                  "--snapshot",
                  OpenableSnapshots.file("awskms.snap").toAbsolutePath().toString());
      assertThat(read.out()).as(read.err()).contains("secret/a/b");
      assertThat(read.err()).contains("KMS key arn:aws:kms:eu-central-1:111122223333:key/");
    }
  }

  /** Whoever can write to the bucket can encrypt a snapshot with a KMS key of another account. */
  @Nested
  final class SnapshotWithAnotherKmsKey {
    private final Map<String, String> bucket = Buckets.newBucket("kms");
    private final CommandRunner cli = commandLine(bucket, vault.variables());

    @BeforeEach
    void storeTwoSnapshots() {
      Buckets.put(
          bucket, "kms/20261101T000000Z.snap", OpenableSnapshots.file("vault-1.15.3-awskms.snap"));
      Buckets.put(bucket, "kms/20261102T000000Z.snap", OpenableSnapshots.file("awskms.snap"));
    }

    private Result recoverWithKms(String... answers) throws IOException {
      return runWithKms(List.of(answers), "recover", "secret/a/b");
    }

    /** Only a process can have its own address of KMS. */
    private Result runWithKms(List<String> answers, String... arguments) throws IOException {
      try (FakeKms kms = new FakeKms("awskms-keys.json")) {
        Map<String, String> variables = new HashMap<>(cli.variables());
        variables.putAll(kms.environment());
        return new CommandLineProcess(folder, variables).answer(answers, arguments);
      }
    }

    @Test
    void noStopsBeforeTheDecryption() {
      Result refused = cli.answer(List.of("no"), "recover", "secret/a/b");

      assertThat(refused.out())
          .as(refused.err())
          .containsSubsequence("a different seal key", ":111122223333:", ":000000000000:", "[y/N]");
      assertThat(refused.err()).doesNotContain("Decrypting");
      assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void optionYesIsNoConsent() {
      assertThat(cli.answer(List.of("no"), "recover", "secret/a/b", "--yes").err())
          .contains("The snapshot wasn't used")
          .doesNotContain("Decrypting");
    }

    @Test
    void consentLeadsToThePlan() throws IOException {
      assertThat(recoverWithKms("yes", "no").out()).contains("+ secret/a/b", "Apply?");
    }

    @Test
    void searchDoesNotDoubtAKeyThatItHasAccepted() throws IOException {
      Buckets.put(bucket, "kms/20261101T000000Z.snap", OpenableSnapshots.file("awskms.snap"));
      Buckets.put(bucket, "kms/20261103T000000Z.snap", OpenableSnapshots.file("awskms.snap"));

      Result result = runWithKms(List.of("yes"), "recover", "secret/typo");

      assertThat(result.err())
          .contains("20261101T000000Z.snap", "None of the searched")
          .doesNotContain("forged");
    }

    @Test
    void nextSnapshotWithThatKeyNeedsNoConsent() throws IOException {
      Buckets.put(bucket, "kms/20261103T000000Z.snap", OpenableSnapshots.file("awskms.snap"));

      assertThat(recoverWithKms("no").out())
          .contains("+ secret/a/b", "Apply?")
          .doesNotContain("a different seal key");
    }
  }
}
