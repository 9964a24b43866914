package vaultsnapshot.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.fakes.FakeVault.json;
import static vaultsnapshot.support.fakes.LoopbackServer.cut;
import static vaultsnapshot.support.fakes.LoopbackServer.noAnswer;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import okio.Buffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandLineProcess.Running;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.proxies.Relay;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** Presses Ctrl-C or breaks the connection while Vault sends or receives a snapshot. */
final class InterruptionIT {
  private static final int INTERRUPTED = 130;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * Large enough to start an upload, but small enough for the buffer pool. So the command waits for
   * more data.
   */
  private static final byte[] SNAPSHOT = SyntheticSnapshot.withSeal(50_000_000, 135);

  @TempDir private Path folder;
  private final String bucket = "cli-" + UUID.randomUUID();
  @AutoClose private final FakeVault vault = FakeVault.startLeader();

  @BeforeEach
  void start() {
    vault.answer(
        "/v1/sys/storage/raft/configuration",
        json(
            200,
            "{\"data\":{\"config\":{\"servers\":[{\"node_id\":\"raft1\",\"leader\":true,"
                + "\"address\":\"127.0.0.1:8201\",\"voter\":true}]}}}"));
    vault.answer("/v1/sys/policy", json(200, "{\"data\":{\"keys\":[\"default\",\"root\"]}}"));
    vault.answer("/v1/sys/mounts", json(200, "{\"data\":{\"sys/\":{\"type\":\"system\"}}}"));
    vault.answer("/v1/sys/auth", json(200, "{\"data\":{\"token/\":{\"type\":\"token\"}}}"));
    SharedCertificates.CA.writePem(folder.resolve("ca.pem"));
    LocalAws.shared().createBucket(bucket);
  }

  @Test
  void interruptedSnapshotLeavesNothing() {
    vault.answer(
        FakeVault.SNAPSHOT, cut(snapshot(), SNAPSHOT.length - 1, SocketEffect.Stall.INSTANCE));
    Running running = cli(vault.address()).start("snapshot");
    Waiting.until("an upload is under way", TIMEOUT, () -> uploads() == 1);
    // The command can only abort an upload whose ID it has received.
    Instant received = Instant.now().plusSeconds(5);
    Waiting.until("its ID has arrived", TIMEOUT, () -> Instant.now().isAfter(received));
    Result result = running.interrupt().await();
    result.assertExitCode(INTERRUPTED);
    assertThat(result.err()).contains("Nothing was stored");
    assertThat(uploads()).isZero();
    assertThat(LocalAws.shared().listObjectKeys(bucket)).isEmpty();
  }

  @Test
  void restoreInterruptedBeforeAnswerIsUnclear() throws IOException {
    CountDownLatch sent = new CountDownLatch(1);
    vault.answer(
        FakeVault.SNAPSHOT + "-force",
        _ -> {
          sent.countDown();
          return noAnswer();
        });
    Running running = restore(vault.address());
    await(sent);
    Result result = running.interrupt().await();
    result.assertExitCode(INTERRUPTED);
    assertThat(result.err()).contains("It is unclear whether the cluster was changed");
  }

  @Test
  void restoreInterruptedWhileSendingChangesNothing() throws IOException {
    CountDownLatch sending = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    try (Relay relay = Relay.to(vault.address())) {
      relay.delayRequestAfter(
          1_000_000,
          () -> {
            sending.countDown();
            await(end);
          });
      Running running = restore(relay.address());
      await(sending);
      Result result = running.interrupt().await();
      result.assertExitCode(INTERRUPTED);
      assertThat(result.err()).contains("The cluster was not changed.");
    } finally {
      end.countDown();
    }
  }

  /** The exception of an interrupted pause has its own message, which says nothing to users. */
  @Test
  void interruptedPauseIsReportedInPlainWords() throws IOException {
    vault.answer(FakeVault.SNAPSHOT + "-force", json(204, ""));
    Running running = restore(vault.address());
    running.awaitOutput(RestoreStageTexts.describeStage(RestoreStage.APPLYING));
    Result result = running.interrupt().await();
    result.assertExitCode(INTERRUPTED);
    assertThat(result.err())
        .contains("The node accepted the snapshot")
        .endsWith("\nInterrupted.\n");
  }

  /** Half a file would look like the way back. */
  @Test
  void brokenBackupBeforeARestoreLeavesNoFile() throws IOException {
    vault.answer(
        FakeVault.SNAPSHOT, cut(snapshot(), SNAPSHOT.length / 2, new SocketEffect.CloseSocket()));
    Path file = Files.write(folder.resolve("downloaded.snap"), SNAPSHOT);
    Result result =
        cli(vault.address()).run("restore", file.toString(), "--move", "--confirm", "prod");
    assertThat(result.err()).contains("The cluster was not changed.", "the download stopped");
    assertThat(folder).isDirectoryNotContaining("glob:**before-restore.snap");
  }

  private static MockResponse snapshot() {
    return new MockResponse.Builder()
        .setHeader("Content-Type", "application/gzip")
        .body(new Buffer().write(SNAPSHOT))
        .build();
  }

  private Running restore(URI address) throws IOException {
    vault.answer(FakeVault.SNAPSHOT, snapshot());
    vault.answer("/v1/cubbyhole/vault-snapshot", json(200, "{}"));
    Path file = Files.write(folder.resolve("downloaded.snap"), SNAPSHOT);
    return cli(address).start("restore", file.toString(), "--new-cluster", "--confirm", "prod");
  }

  private CommandLineProcess cli(URI address) {
    return new CommandLineProcess(
        folder,
        Map.of(
            "SNAPSHOT_BUCKET",
            bucket,
            "CLUSTER_NAME",
            "prod",
            "VAULT_ADDR",
            address.toString(),
            "VAULT_CACERT",
            folder.resolve("ca.pem").toString(),
            "VAULT_TOKEN",
            FakeVault.TOKEN));
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private int uploads() {
    return s3().listMultipartUploads(request -> request.bucket(bucket)).uploads().size();
  }

  private static S3Client s3() {
    return LocalAws.shared().s3();
  }
}
