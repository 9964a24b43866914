package vaultsnapshot.cli.seals;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Terminal;

/** HashiCorp Vault has lost its KMS key. It has spare keys from before and after a rekey. */
@Tag("vault")
final class LostKmsKeyIT {
  private static final LocalAws AWS = LocalAws.shared();

  @TempDir private static Path folder;
  @AutoClose private static ClusterWithKms vault;

  private static CommandRunner cli;
  private static List<String> recoveryKeys;
  private static List<String> newRecoveryKeys;
  private static String oldSnapshot;
  private static String file;

  @BeforeAll
  static void loseTheKey() {
    vault = new ClusterWithKms();
    cli = vault.cli();
    recoveryKeys = vault.firstRecoveryKeys();
    oldSnapshot = vault.admin().snapshot(folder.resolve("old.snap")).toString();
    file = folder.resolve("spare.json").toString();
    cli.answer(recoveryKeys, "spare-key").assertExitCode(0);
    cli.answer(recoveryKeys, "spare-key", "--spare-key", file).assertExitCode(0);

    vault.admin().post("sys/rotate");
    newRecoveryKeys = vault.replaceRecoveryKeys();
    vault.replaceRootKey(newRecoveryKeys);
    vault.backUp("b");
    cli.answer(newRecoveryKeys, "spare-key").assertExitCode(0);

    vault.loseKmsKey();
  }

  @Test
  void lostKeyIsNoDamage() {

    Result diff = cli.run("diff", "newest");
    assertThat(diff.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(diff.err())
        .contains("This command needs a fresh snapshot", "check that Vault can use its KMS key");
    assertThat(diff.err()).doesNotContain("damaged");
  }

  @Test
  void secretIsReadWithTheRecoveryKeys() {
    Result read = cli.answer(newRecoveryKeys, "kv", "get", "kv/db").assertExitCode(0);
    assertThat(read.out()).contains("survives");
    assertThat(read.err())
        .contains(
            "If you can, enable it",
            "Without KMS, the snapshot can't be checked for tampering",
            "uploaded to S3 at 20")
        .containsOnlyOnce("arn:aws:kms")
        .hasSizeLessThan(800);
  }

  @Test
  void usageAsksForTheRecoveryKeys() {
    cli.answer(newRecoveryKeys, "usage").assertExitCode(0);
  }

  @Test
  void diffUsesTheSpareKeyOfEachSnapshot() {
    assertThat(
            cli.answer(lines(newRecoveryKeys, recoveryKeys), "diff", oldSnapshot, "newest")
                .assertExitCode(0)
                .err())
        .containsOnlyOnce("enable it")
        .contains("Decrypting " + oldSnapshot);
  }

  @Test
  void snapshotOpensInAServer() {
    CommandLineProcess.withServer(Product.VAULT.program(), folder, cli.variables())
        .answer(
            newRecoveryKeys,
            "open",
            "newest",
            "--",
            "sh",
            "-c",
            "vault kv get kv/db | grep -q survives")
        .assertExitCode(0);
  }

  /** A writer chooses the name and the archive's time, but not the time of S3. */
  @Test
  void timeOfS3IsShown() {
    String late = "prod/20200101T000000Z.snap";
    AWS.putObject(vault.bucket, late, Path.of(oldSnapshot));
    Instant stored =
        AWS.s3().headObject(head -> head.bucket(vault.bucket).key(late)).lastModified();
    assertThat(cli.answer(recoveryKeys, "verify", late, "--decrypt").assertExitCode(0).err())
        .contains("uploaded to S3 at " + stored);
  }

  /** The older spare key has its own number of keys. */
  @Test
  void olderSpareKeyOpensTheOlderSnapshot() {
    cli.answer(recoveryKeys, "verify", oldSnapshot, "--decrypt").assertExitCode(0);
  }

  @Test
  void spareKeyInAFileNeedsNoBucket() {
    CommandRunner withoutBucket = new CommandRunner(Map.of());
    assertThat(withoutBucket.run("usage", oldSnapshot).err())
        .contains(
            "The snapshot " + oldSnapshot + " can't be decrypted with its 'awskms' seal",
            "--spare-key FILE");
    withoutBucket.answer(recoveryKeys, "usage", oldSnapshot, "--spare-key", file).assertExitCode(0);
  }

  @Test
  void clusterComesBackWithAnotherSeal() {
    try (LocalCluster target = LocalCluster.builder().product(Product.VAULT).start()) {
      CommandRunner cli = vault.cli(target);
      List<String> own = target.keys().unsealKeys().subList(0, 2);
      KvStore kv = new BaoSetup(target.admin()).kv("kv");
      cli.answer(lines(newRecoveryKeys, List.of("yes")), "recover", "kv/db", "--confirm=127.0.0.1")
          .assertExitCode(0);
      assertThat(kv.read("db")).contains(ClusterWithKms.SECRET);
      kv.delete("db");

      cli.answer(
              lines(newRecoveryKeys, own),
              "restore",
              "newest",
              "--move",
              "--no-backup",
              "--confirm",
              "127.0.0.1")
          .assertExitCode(0);
      target.leader().kill();
      target.startNode(target.nodes().getFirst());
      kv = new KvStore(target.admin(), "kv");
      assertThat(kv.read("db")).contains(ClusterWithKms.SECRET);

      // The new cluster's keys decrypt the old snapshots, but can't vouch for them.
      kv.write("later", ClusterWithKms.SECRET);
      assertThat(cli.answer(own, "diff", "newest").err())
          .contains("Expected the snapshot's recovery key");
      assertThat(cli.answer(lines(own, newRecoveryKeys), "diff", "newest").assertExitCode(0).out())
          .contains("+ kv/later");
    }
  }

  @Test
  void clusterWithANewKmsKeyIsToldToCreateItsOwnSpareKey() throws Exception {
    try (LocalCluster target =
        LocalCluster.builder().product(Product.VAULT).autoUnseal("new-key").start()) {
      Map<String, String> variables = new HashMap<>(AWS.environment());
      variables.putAll(vault.cli(target).variables());
      String output =
          new Terminal(folder, variables)
              .run(
                  CommandLineProcess.inShell(AWS)
                      + " restore newest --no-backup --confirm 127.0.0.1",
                  text -> {
                    if (text.matches("(?s).*recovery key 1 of [^\\n]*: ")) {
                      return String.join("\n", newRecoveryKeys);
                    }
                    return text.endsWith("still running? (y/n): ") ? "n" : "";
                  });

      assertThat(output)
          .containsSubsequence(
              "yes  This cluster becomes a copy. It gets no leases",
              "Is that cluster still running?",
              "Restored",
              "Create a new spare key after this cluster's first backup");
    }
  }

  private static List<String> lines(List<String> first, List<String> then) {
    return Stream.concat(first.stream(), then.stream()).toList();
  }
}
