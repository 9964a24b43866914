package vaultsnapshot.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.proxies.Relay;
import vaultsnapshot.support.servers.proxies.TlsBreaker;
import vaultsnapshot.support.servers.proxies.TlsBreaker.Damage;
import vaultsnapshot.support.servers.proxies.TlsBreaker.Moment;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * Breaks a TLS connection before, during and after each kind of write, and compares what the CLI
 * then says with the cluster. {@code -Dbreaks=all} also closes the connection at each moment.
 */
final class BrokenConnectionIT {
  private static final String UPLOAD = "POST /v1/sys/storage/raft/snapshot";
  private static final String MAYBE_RESTORED = "may have been restored despite the error";
  private static final String UNCHANGED = "The cluster was not changed";

  @AutoClose private static OperatedCluster vault;
  @AutoClose private static TlsBreaker breaker;
  private static int tests;
  private final String name = "t" + ++tests;
  private final String secret = name + "/secret";

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    breaker = new TlsBreaker(vault.cluster().leader().address(), vault.cluster().ca());
  }

  static Stream<Arguments> faults() {
    boolean isAll = System.getProperty("breaks", "").equals("all");
    return Stream.of(Damage.values())
        .filter(damage -> isAll || damage == Damage.BAD_RECORD)
        .flatMap(damage -> Stream.of(Moment.values()).map(moment -> Arguments.of(moment, damage)));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void restore(Moment moment, Damage damage) {
    String snapshot = snapshotBeforeDeleting(vault, secret);
    breaker.breakOnce(UPLOAD, moment, damage);

    Result result = run("restore", snapshot, "--no-backup");

    assertUploadIsReportedTruly(result, moment);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void uploadOfPause(Moment moment, Damage damage) {
    String snapshot = snapshotBeforeDeleting(vault, "sys/mounts/" + name);
    breaker.breakOnce(UPLOAD, moment, damage);

    Result result = run("recover", name + "/", "--whole", "--snapshot", snapshot, "--yes");

    assertUploadIsReportedTruly(result, moment);
    assertThat(result.out()).contains("The pause of client requests has ended");
    assertThat(vault.has("sys/quotas/rate-limit?list=true")).isFalse();
  }

  private void assertUploadIsReportedTruly(Result result, Moment moment) {
    String output = result.assertExitCode(ExitCode.FAILED).output();
    if (moment == Moment.AFTER) {
      awaitSecret(vault);
      assertThat(output).doesNotContain(UNCHANGED, "Nothing was changed", "nothing was restored");
      assertThat(lastLine(result)).contains(MAYBE_RESTORED);
    } else {
      assertThat(vault.has(secret)).isFalse();
    }
    if (moment == Moment.BEFORE) {
      assertThat(output).doesNotContain(MAYBE_RESTORED, "unclear");
    }
  }

  @ParameterizedTest
  @MethodSource("faults")
  void beginningOfPause(Moment moment, Damage damage) {
    String snapshot = snapshotBeforeDeleting(vault, "sys/mounts/" + name);
    breaker.breakOnce("POST /v1/sys/quotas/config", moment, damage);

    Result result = run("recover", name + "/", "--whole", "--snapshot", snapshot, "--yes");

    result.assertExitCode(ExitCode.FAILED);
    assertThat(result.out()).containsPattern("has ended|were not paused");
    assertThat(vault.read("sys/quotas/config").toString()).doesNotContain("vault-snapshot");
    assertThat(vault.has(secret)).isFalse();
  }

  @ParameterizedTest
  @MethodSource("faults")
  void endOfPause(Moment moment, Damage damage) {
    String snapshot = snapshotBeforeDeleting(vault, "sys/mounts/" + name);
    breaker.breakOnce(
        "DELETE /v1/sys/quotas/rate-limit/vault-snapshot-pause-open-", moment, damage);

    Result result = run("recover", name + "/", "--whole", "--snapshot", snapshot, "--yes");

    assertThat(result.assertExitCode(0).output()).contains("has ended");
    assertThat(vault.has("sys/quotas/rate-limit?list=true")).isFalse();
    assertThat(vault.has(secret)).isTrue();
  }

  @ParameterizedTest
  @MethodSource("faults")
  void writeOfRecover(Moment moment, Damage damage) {
    String snapshot = snapshotBeforeDeleting(vault, secret);
    breaker.breakOnce("POST /v1/" + secret, moment, damage);

    Result result = run("recover", secret, "--snapshot", snapshot, "--yes", "--json");

    assertItemIsReportedTruly(result, moment, vault.has(secret));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void writeOfUndo(Moment moment, Damage damage) {
    String policy = "sys/policies/acl/" + name;
    vault.write(policy, "{'policy':'# old'}");
    String[] period = vault.around(() -> vault.delete(policy));
    breaker.breakOnce("POST /v1/" + policy, moment, damage);

    Result result = run("undo", period[0], period[1], "--yes", "--json");

    assertItemIsReportedTruly(result, moment, vault.has(policy));
  }

  private static void assertItemIsReportedTruly(Result result, Moment moment, boolean isWritten) {
    assertThat(isWritten).isEqualTo(moment == Moment.AFTER);
    assertThat(JsonPlan.of(result, isWritten ? ExitCode.SUCCESS : ExitCode.FAILED).written())
        .hasSize(isWritten ? 1 : 0);
  }

  /** The other changes of Raft peers are sent in the same way. */
  @Test
  void removalOfPeer() {
    try (OperatedCluster pair = new OperatedCluster(2);
        TlsBreaker proxy = new TlsBreaker(pair.cluster().leader().address(), pair.cluster().ca())) {
      String peer = pair.cluster().standbys().getFirst().id();
      for (Moment moment : Moment.values()) {
        proxy.breakOnce("POST /v1/sys/storage/raft/remove-peer", moment, Damage.BAD_RECORD);

        Result result = pair.run(at(pair, proxy.address()), List.of(), "raft", "remove-peer", peer);

        assertThat(lastLine(result)).contains("may have been made despite the error");
        assertThat(pair.read("sys/storage/raft/configuration").toString().contains(peer))
            .isEqualTo(moment != Moment.AFTER);
      }
    }
  }

  /** Such a listener restores the snapshot, but can't send its response. */
  @Test
  void uploadThatOutlastsTheWriteTimeoutIsNotCalledUnchanged() {
    LocalCluster cluster =
        LocalCluster.builder()
            .configureListener(listener -> listener.addProperty("http_write_timeout", "4s"))
            .start();
    try (OperatedCluster hasty = new OperatedCluster(cluster);
        Relay link = Relay.to(cluster.leader().address())) {
      String snapshot = snapshotBeforeDeleting(hasty, secret);
      TestCommandLine cli = at(hasty, link.address());
      cli.when(
          "Restoring.",
          () -> link.delayRequestAfter(100_000, () -> LockSupport.parkNanos(5_000_000_000L)));

      Result result = run(hasty, cli, "restore", snapshot, "--no-backup");

      awaitSecret(hasty);
      assertThat(result.assertExitCode(ExitCode.FAILED).output()).doesNotContain(UNCHANGED);
      assertThat(lastLine(result)).contains(MAYBE_RESTORED, "http_write_timeout");
    }
  }

  /** The secret makes the snapshot larger than the end that the CLI holds back. */
  private String snapshotBeforeDeleting(OperatedCluster cluster, String path) {
    cluster.enable(name, "kv1");
    cluster.admin().post(secret, Json.of("a", "b".repeat(150_000)));
    String snapshot = cluster.snapshot();
    cluster.delete(path);
    return snapshot;
  }

  private void awaitSecret(OperatedCluster cluster) {
    Waiting.until("the restored secret", Duration.ofMinutes(1), () -> cluster.has(secret));
  }

  private static Result run(String... arguments) {
    Result result = run(vault, at(vault, breaker.address()), arguments);
    assertThat(breaker.hasBroken()).as(result.out() + result.err()).isTrue();
    return result;
  }

  private static Result run(OperatedCluster cluster, TestCommandLine cli, String... arguments) {
    return cluster.run(
        cli,
        List.of(),
        Stream.concat(Stream.of(arguments), Stream.of("--confirm", "127.0.0.1"))
            .toArray(String[]::new));
  }

  private static TestCommandLine at(OperatedCluster cluster, URI address) {
    Map<String, String> variables = new HashMap<>(cluster.variables());
    variables.put("VAULT_ADDR", address.toString());
    return new TestCommandLine(variables);
  }

  private static String lastLine(Result result) {
    return result.err().lines().toList().getLast();
  }
}
