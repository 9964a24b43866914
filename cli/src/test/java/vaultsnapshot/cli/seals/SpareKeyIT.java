package vaultsnapshot.cli.seals;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Creates and checks spare keys while KMS works. {@link LostKmsKeyIT} uses them. */
@Tag("vault")
final class SpareKeyIT {
  private static final String REPLACED = "recovery keys appear to have changed";

  @AutoClose private static ClusterWithKms vault;
  private static CommandRunner cli;
  private static List<String> recoveryKeys;

  private static Result rehearsalWithoutSpareKey;
  private static Result wrong;
  private static int objectsAfterWrongKeys;
  private static Result created;
  private static Result createdInFile;
  private static Result sameFileAgain;
  private static Result rehearsal;
  private static Result verificationWithKms;
  private static List<String> auditOfNewSpareKey;

  /** Records the time before and after the first spare key, because one test rekeys the cluster. */
  @BeforeAll
  static void createSpareKey(@TempDir Path folder) throws Exception {
    vault = new ClusterWithKms();
    cli = vault.cli();
    recoveryKeys = vault.firstRecoveryKeys();
    rehearsalWithoutSpareKey = rehearse(List.of());
    wrong = cli.answer(OpenableSnapshots.shares(), "spare-key");
    objectsAfterWrongKeys =
        LocalAws.shared().s3().listObjectsV2(list -> list.bucket(vault.bucket)).keyCount();
    created = cli.answer(recoveryKeys, "spare-key");
    String file = folder.resolve("spare.json").toString();
    createdInFile = cli.answer(recoveryKeys, "spare-key", "--spare-key", file);
    sameFileAgain = cli.run("spare-key", "--spare-key", file);
    rehearsal = rehearse(recoveryKeys);
    verificationWithKms = cli.run("verify", "--decrypt");
    auditOfNewSpareKey = auditOfSpareKeys();
  }

  @Test
  void rehearsalNamesTheMissingSpareKey() {
    assertThat(rehearsalWithoutSpareKey.err())
        .contains("There is no spare key in s3://", "run 'vault-snapshot spare-key'");
  }

  @Test
  void wrongRecoveryKeysCreateNone() {
    assertThat(wrong.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(wrong.out())
        .contains(
            "Anyone with 2 of the recovery keys",
            "won't stop someone who has copied it",
            "'vault operator rotate', rekey",
            "KMS key that encrypts the S3 bucket",
            "If you have rekeyed since then, take a backup first");
    assertThat(wrong.err()).contains("These aren't the recovery keys");
    assertThat(objectsAfterWrongKeys).isEqualTo(2);
  }

  @Test
  void spareKeyInTheBucketPassesTheRehearsalAndTheAudit() {
    assertThat(created.assertExitCode(0).out())
        .contains("s3://" + vault.bucket + "/prod/spare-keys/");
    assertThat(rehearsal.assertExitCode(0).out()).contains("entries decrypted");
    assertThat(rehearsal.err()).doesNotContain("Decrypting with KMS", "replaced");
    assertThat(auditOfNewSpareKey).isEmpty();
  }

  @Test
  void spareKeyIsNotUsedWhileKmsWorks() {
    assertThat(verificationWithKms.assertExitCode(0).err()).doesNotContain("spare key");
  }

  @Test
  void fileIsNotOverwritten() {
    createdInFile.assertExitCode(0);
    assertThat(sameFileAgain.err()).contains("the file exists");
  }

  @Test
  void auditNoticesEachRekey() throws Exception {

    vault.admin().post("sys/rotate");
    vault.backUp("b");
    assertThat(auditOfSpareKeys()).isEmpty();

    List<String> newRecoveryKeys = vault.replaceRecoveryKeys();
    vault.backUp("c");
    assertThat(auditOfSpareKeys()).singleElement().asString().contains("recovery keys may have");
    assertThat(rehearse(recoveryKeys).assertExitCode(0).err()).contains(REPLACED);
    assertThat(rehearse(newRecoveryKeys).err()).contains("don't unlock your spare key", REPLACED);

    vault.replaceRootKey(newRecoveryKeys);
    vault.backUp("d");
    assertThat(auditOfSpareKeys()).singleElement().asString().contains("root key or KMS key");
    assertThat(rehearse(recoveryKeys).err())
        .contains("holds a different root key", "If KMS still works, run");

    cli.answer(newRecoveryKeys, "spare-key").assertExitCode(0);
    assertThat(rehearse(recoveryKeys).err())
        .contains("Enter the recovery keys that were valid at")
        .doesNotContain("use a snapshot");
    assertThat(rehearse(List.of()).err()).contains("recovery key 1 of 2 or 3");
    assertThat(auditOfSpareKeys()).isEmpty();
  }

  private static Result rehearse(List<String> keys) {
    return cli.answer(keys, "verify", "--decrypt", "--without-kms");
  }

  private static List<String> auditOfSpareKeys() throws Exception {
    Map<String, String> variables =
        Map.of(
            "SNAPSHOT_BUCKET",
            vault.bucket,
            "CLUSTER_NAME",
            "prod",
            "RETENTION_DAYS",
            "2,14,60,400");
    StorageSettings settings =
        StorageSettings.read(new Environment(variables, new InputProblems()));
    Bucket bucket = new Bucket(LocalAws.shared().s3(), settings, Instant.now().plusSeconds(120));
    Log log = Log.to(new PrintStream(OutputStream.nullOutputStream()), InstantSource.system());
    return new Audit(new SnapshotCatalog(bucket), Optional.empty(), log, InstantSource.system())
        .run(/* storesRecord= */ true).problems().stream()
            .filter(problem -> problem.subject().contains("spare-keys/"))
            .map(problem -> problem.message())
            .toList();
  }
}
