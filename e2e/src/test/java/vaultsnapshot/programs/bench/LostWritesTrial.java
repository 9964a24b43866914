package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.MetricsInterval;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.DynamicUsers;
import vaultsnapshot.support.servers.vault.ExpiringTokens;

/**
 * In the cluster of {@link BusyPauseBench}, a new client writes at a random moment of each attempt.
 * Each confirmed write must exist afterwards, unless it came in the last second before the restore.
 * Start it with {@code bench/pause 30 --busy writes}.
 */
public final class LostWritesTrial {
  private static final Duration BLIND_TIME = Duration.ofSeconds(1);

  private final BenchCluster cluster;
  private final Random random = Seed.random();
  private int clients;
  private int kept;
  private int lostAtTheEnd;
  private int lostEarlier;

  private record Write(String kind, Instant confirmedAt, BooleanSupplier exists) {}

  private LostWritesTrial(BenchCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Fails if a write is lost too early.
   *
   * @param arguments the size of the data in MB
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (PostgresServer database = PostgresServer.start();
        BenchCluster cluster = BusyPauseBench.start(Integer.parseInt(arguments[0]))) {
      DynamicUsers.enable(cluster.api(), database);
      cluster.api().post("sys/auth/userpass", Json.of("type", "userpass"));
      cluster.api().post("auth/userpass/users/ann", Json.of("password", "secret"));
      LostWritesTrial trial = new LostWritesTrial(cluster);
      ExpiringTokens tokens = new ExpiringTokens(BusyPauseBench.EXPIRIES_PER_SECOND);
      for (int i = 0; i < Candidate.ROUNDS; i++) {
        tokens.continueFor(cluster.api(), BusyPauseBench.RUN_TIME);
        trial.runOnce();
      }
      System.out.printf(
          "Confirmed writes: %d kept, %d lost in the last second, %d lost earlier%n",
          trial.kept, trial.lostAtTheEnd, trial.lostEarlier);
      if (trial.lostEarlier > 0) {
        throw new IllegalStateException("Writes were lost without notice.");
      }
    }
  }

  private void runOnce() throws IOException, InterruptedException {
    Files.writeString(cluster.folder().resolve("output"), "");
    FutureTask<Boolean> command = new FutureTask<>(() -> BusyPauseBench.recover(cluster));
    Thread.ofPlatform().start(command);
    List<Write> writes = new ArrayList<>();
    Instant next = Instant.MAX;
    Instant accepted = Instant.MAX;
    long attempts = 0;
    while (!command.isDone()) {
      Instant now = Instant.now();
      if (count(RestoreStage.PAUSING) + count(RestoreStage.RETRYING_PAUSE) > attempts) {
        attempts++;
        // The attempt takes its snapshot when the next interval begins.
        next =
            now.plus(MetricsInterval.timeUntilNextInterval(now))
                .plusMillis(random.nextLong(MetricsInterval.LENGTH.toMillis()));
      }
      if (count(RestoreStage.APPLYING) > 0 && accepted.isAfter(now)) {
        accepted = now;
      }
      if (now.isAfter(next)) {
        next = Instant.MAX;
        write().ifPresent(writes::add);
      }
      Thread.sleep(10);
    }
    System.out.printf("%d attempts, role back: %s%n", attempts, IoSupplier.await(command));
    for (Write write : writes) {
      judge(write, accepted);
    }
  }

  private void judge(Write write, Instant accepted) {
    if (write.exists().getAsBoolean()) {
      kept++;
      System.out.println("  kept: " + write.kind());
      return;
    }
    if (write.confirmedAt().plus(BLIND_TIME).isAfter(accepted)) {
      lostAtTheEnd++;
    } else {
      lostEarlier++;
    }
    System.out.printf(
        "  lost: %s, confirmed at %s, restore at %s%n",
        write.kind(), write.confirmedAt(), accepted);
  }

  private long count(RestoreStage stage) throws IOException {
    return cluster.output().lines().filter(PauseProgress.stageMessage(stage)::equals).count();
  }

  /** Takes turns with the kinds of write. Returns nothing if Vault refuses it. */
  private Optional<Write> write() {
    int number = 2 + clients++;
    String token = cluster.server().keys().rootToken();
    BaoApi admin = cluster.api();
    BaoApi client = admin.fromAddress(number);
    return switch (number % 3) {
      case 0 -> {
        BaoApi standby = cluster.server().standbys().getFirst().api().withToken(token);
        String path = "kept/late-" + number;
        yield confirmed(
            "a secret through a standby",
            standby.fromAddress(number).call("POST", path, Optional.of(Json.of("a", 1))),
            () -> cluster.api().statusOf(path).equals(Optional.of(200)));
      }
      case 1 -> {
        BaoAnswer login =
            client.call(
                "POST", "auth/userpass/login/ann", Optional.of(Json.of("password", "secret")));
        yield confirmed("a login", login, () -> finds("auth/token/lookup", "token", login.token()));
      }
      default -> {
        BaoAnswer user = client.call("GET", DynamicUsers.PATH, Optional.empty());
        yield confirmed(
            "a database user",
            user,
            () ->
                finds("sys/leases/lookup", "lease_id", user.body().get("lease_id").getAsString()));
      }
    };
  }

  private static Optional<Write> confirmed(String kind, BaoAnswer answer, BooleanSupplier exists) {
    return Optional.of(new Write(kind, Instant.now(), exists)).filter(_ -> answer.isSuccess());
  }

  private boolean finds(String path, String field, String id) {
    return cluster.api().call("POST", path, Optional.of(Json.of(field, id))).isSuccess();
  }
}
