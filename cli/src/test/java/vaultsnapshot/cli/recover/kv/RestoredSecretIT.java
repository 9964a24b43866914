package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;

/**
 * A restore has taken back a rotation, so the version that predates the newest snapshot is a
 * retired password. Each test leaves one trace of that restore.
 */
@Tag("both-products-weekly")
final class RestoredSecretIT {
  private static final String OFFER = "from Vault's history";
  private static final String HOW_TO_CHOOSE = "Vault still has versions of secret/db";

  @AutoClose private static OperatedCluster vault;

  /** Hides {@code active_time}, which only OpenBao resets in a restore. */
  @AutoClose private static FaultyConnection likeVault;

  private static Path rotated;
  private static Instant takenAt;

  @TempDir private Path home;
  private final Map<String, String> variables = new HashMap<>();
  private Path directory;

  @BeforeAll
  static void restoreBeforeARotation() throws InterruptedException {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    vault.putSecret("db", "retired");
    vault.write("secret/metadata/db", "{'max_versions':100}");
    String earlier = vault.snapshot();
    vault.putSecret("db", "right");
    // A version within a second of the snapshot can't be chosen by date.
    Thread.sleep(1_100);
    rotated = Path.of(vault.snapshot());
    takenAt = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    vault.restore(earlier);
    Thread.sleep(1_100);
    likeVault = new FaultyConnection(vault);
    likeVault.editResponses("sys/leader", body -> body.remove("active_time"));
  }

  @BeforeEach
  void overwriteTheSecret() throws IOException {
    vault.putSecret("db", "wrong");
    directory = Files.createDirectory(home.resolve("work"));
    variables.putAll(new CommandRunner(Buckets.newBucket("prod")).variables());
    variables.putAll(LocalAws.shared().environment());
    variables.putAll(vault.variables());
    variables.put("VAULT_ADDR", "https://127.0.0.1:" + likeVault.address().getPort());
    variables.put("XDG_STATE_HOME", home.resolve("state").toString());
    store(new SnapshotName("prod", takenAt, Optional.empty()));
  }

  @Test
  void backupInTheBucketPreventsTheOffer() {
    String backup =
        store(
            new SnapshotName(
                "prod", takenAt.plusSeconds(1), Optional.of(SnapshotName.PRE_RESTORE_LABEL)));

    assertOnlyTheSnapshotIsUsed(
        "--snapshot", new SnapshotName("prod", takenAt, Optional.empty()).key());
    vault.putSecret("db", "wrong");
    assertOnlyTheSnapshotIsUsed("--snapshot", backup);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "work",
        "work/vault-snapshot-backups",
        "state/vault-snapshot",
        "state/vault-snapshot/vault-snapshot-backups"
      })
  void localBackupPreventsTheOffer(String folder) throws IOException {
    saveBackupIn(Files.createDirectories(home.resolve(folder)));

    assertOnlyTheSnapshotIsUsed();
  }

  @Test
  void backupThatRestoreItselfSavesPreventsTheOffer() {
    String current = vault.snapshot();
    new TestCommandLine(vault.variables())
        .in(directory)
        .answer(vault.keys(), "restore", current, "--confirm", "127.0.0.1")
        .assertExitCode(0);

    assertOnlyTheSnapshotIsUsed();
  }

  @Test
  @Tag("openbao-only")
  void nodeThatBecameActiveSinceTheSnapshotPreventsTheOffer() {
    variables.putAll(vault.variables());

    assertOnlyTheSnapshotIsUsed();
  }

  @Test
  void offerWithoutATraceDoesNotClaimTheSnapshotsValue() throws IOException {
    Files.setLastModifiedTime(saveBackupIn(directory), FileTime.from(takenAt.minusSeconds(60)));

    Result result = recover(List.of("y")).assertExitCode(0);

    assertThat(vault.getSecret("db")).isEqualTo("retired");
    assertThat(result.output())
        .doesNotContain(HOW_TO_CHOOSE)
        .containsSubsequence(
            "rolls back to version 1 " + OFFER,
            "may not be the snapshot's value",
            "Apply?",
            "Recovered secret/db by a rollback to version 1 " + OFFER);
  }

  @Test
  void scriptWithoutKeysLearnsHowToChooseAVersion() throws IOException {
    saveBackupIn(directory);

    Result result =
        new TestCommandLine(variables)
            .in(directory)
            .answer(List.of(), "recover", "secret/db", "--yes");

    assertThat(result.output()).containsOnlyOnce(HOW_TO_CHOOSE).doesNotContain("kv rollback");
    assertThat(vault.getSecret("db")).isEqualTo("wrong");
  }

  @Test
  void scriptWithKeysIgnoresDates() {
    recover(vault.keys(), "--yes").assertExitCode(0);

    assertThat(vault.getSecret("db")).isEqualTo("right");
  }

  private void assertOnlyTheSnapshotIsUsed(String... options) {
    String withoutKeys = recover(List.of("y"), options).output();
    assertThat(vault.getSecret("db")).isEqualTo("wrong");
    assertThat(withoutKeys)
        .doesNotContain(OFFER, "kv rollback")
        .containsOnlyOnce(HOW_TO_CHOOSE)
        .containsSubsequence(HOW_TO_CHOOSE, "--live-version", "kv metadata get", "unseal key")
        .doesNotContainPattern("version \\d");

    List<String> answers = new ArrayList<>(vault.keys());
    answers.add("y");
    recover(answers, options).assertExitCode(0);
    assertThat(vault.getSecret("db")).isEqualTo("right");
  }

  private Result recover(List<String> answers, String... options) {
    List<String> arguments = new ArrayList<>(List.of("recover", "secret/db"));
    arguments.addAll(List.of(options));
    return TestCommandLine.onTerminal(variables)
        .in(directory)
        .answer(answers, arguments.toArray(String[]::new));
  }

  private String store(SnapshotName name) {
    Buckets.put(variables, name.key(), rotated, vault.clusterId());
    return name.key();
  }

  private static Path saveBackupIn(Path folder) throws IOException {
    return Files.copy(
        rotated, folder.resolve(SnapshotName.formatTime(takenAt) + "-2-before-restore.snap"));
  }
}
