package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.recovery.cluster.MountCheck;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.vault.VaultVariables;

/** The cluster's rate limit quotas apply to the command's own requests too. */
final class RateLimitIT {
  private static final String QUOTA = "sys/quotas/rate-limit/test";

  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.start(1);

  private final BaoApi admin = CLUSTER.admin();
  private final Operator operator;

  RateLimitIT(@TempDir Path folder) {
    operator = new Operator(CLUSTER, folder);
  }

  @AfterEach
  void deleteQuota() {
    Waiting.until(
        "the end of the quota",
        Duration.ofMinutes(1),
        () -> admin.call("DELETE", QUOTA, Optional.empty()).isSuccess());
  }

  private VaultClient connect() {
    return new VaultClient(
        VaultVariables.readSettings(new Environment(operator.variables(), new InputProblems())),
        Instant.now().plus(Duration.ofMinutes(5)));
  }

  @Test
  void quotaIsNotMistakenForAnOutage() {
    admin.post(QUOTA, Json.of("rate", 1, "interval", "2s"));
    try (VaultClient client = connect()) {
      assertThatThrownBy(
              () -> {
                client.findActiveNode();
                client.findActiveNode();
              })
          .hasMessageStartingWith("A rate limit blocked the search for the active node.");
    }
  }

  @Test
  void checkOfTheEnginesWaits() throws Exception {
    admin.post("sys/mounts/checked", Json.of("type", "kv"));
    admin.post(QUOTA, Json.of("path", "checked/", "rate", 1, "interval", "2s"));
    try (VaultClient client = connect()) {
      VaultSession session =
          new VaultSession(
              client,
              client.findActiveNode(List.of(URI.create(CLUSTER.vaultAddress()))),
              VaultToken.fromUser(new Secret(CLUSTER.keys().rootToken())));

      for (int i = 0; i < 2; i++) {
        assertThat(MountCheck.checkAll(session, false))
            .isEqualTo(new MountCheck(Map.of(), List.of()));
      }
    }
  }

  @Test
  @Tag("both-products")
  void restoreWaits() {
    // The plan's download uses up this quota, so the upload is rejected too.
    String uploads = QUOTA + "-uploads";
    admin.post("sys/mounts/restored", Json.of("type", "kv"));
    admin.post(QUOTA, Json.of("rate", 5));
    String snapshot = operator.snapshot("limited.snap");
    admin.post(uploads, Json.of("path", "sys/storage/raft/snapshot", "rate", 1, "interval", "6s"));

    Result result = operator.confirmed(List.of(), "restore", snapshot, "--no-backup");

    result.assertExitCode(0);
    assertThat(result.err()).containsOnlyOnce("A Vault rate limit quota is slowing");
    assertThat(result.err().contains(RestoreStageTexts.NO_DEADLOCK_GUARD_WARNING))
        .isEqualTo(Product.chosen() == Product.VAULT);
    deleteQuota();
    assertThat(admin.statusOf(uploads)).hasValue(404);
  }

  @Test
  void recoverWaits() {
    admin.post("sys/mounts/slow", Json.of("type", "kv"));
    admin.post("sys/auth/userpass", Json.of("type", "userpass"));
    List<String> lost =
        Stream.concat(
                IntStream.range(0, 8).mapToObj(i -> "slow/" + i),
                Stream.of("auth/userpass/users/ann"))
            .toList();
    lost.forEach(path -> admin.post(path, Json.of("password", "secret")));
    String snapshot = operator.snapshot("slow.snap");
    lost.forEach(admin::delete);
    admin.post(QUOTA, Json.of("rate", 8));
    List<String> answers = new ArrayList<>(CLUSTER.keys().unsealKeys());
    answers.add("yes");

    Result result =
        operator.confirmed(answers, "recover", "slow/", lost.getLast(), "--snapshot", snapshot);

    result.assertExitCode(0);
    assertThat(result.out()).contains("Recovered auth/userpass/users/ann.", "Recovered 9 items.");
    assertThat(result.out()).as("no lease expires here").contains("Renewals are refused too");
    assertThat(result.err()).containsOnlyOnce("A Vault rate limit quota is slowing");
  }
}
