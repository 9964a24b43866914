package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.ExpiringTokens;

/**
 * Brings an AppRole back into three nodes, first in a quiet cluster, and then while ten tokens
 * expire each second. Start it with {@code bench/pause 30 --busy expiries}.
 */
public final class BusyPauseBench {
  private static final String ROLE = "auth/approle/role/lost";
  private static final int EXPIRIES_PER_SECOND = 10;

  /** Longer than a round with little data. */
  private static final Duration RUN_TIME = Duration.ofSeconds(100);

  private static final int MAX_QUIET_ROUNDS = 5;

  /** The times of one round, in seconds. */
  private record Round(
      boolean atFirstAttempt, double errors, double standbyErrors, double estimated) {}

  private BusyPauseBench() {}

  /**
   * Prints a table.
   *
   * @param arguments the size of the data in MB
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (BenchCluster cluster = start(Integer.parseInt(arguments[0]))) {
      List<Round> quiet = new ArrayList<>();
      for (int i = 0; i < Math.min(MAX_QUIET_ROUNDS, Candidate.ROUNDS); i++) {
        quiet.add(measure(cluster));
      }
      List<Round> busy = new ArrayList<>();
      ExpiringTokens tokens = new ExpiringTokens(EXPIRIES_PER_SECOND);
      for (int i = 0; i < Candidate.ROUNDS; i++) {
        tokens.continueFor(cluster.api(), RUN_TIME);
        busy.add(measure(cluster));
      }
      System.out.println(
          "| cluster | back at the first attempt | clients get errors | at most | on a standby, at most | the plan's estimate |");
      System.out.println("|---|---:|---:|---:|---:|---:|");
      System.out.println(row("quiet", quiet));
      System.out.println(row("ten expiries a second", busy));
    }
  }

  /** Starts a cluster whose {@code before.snap} has the role. */
  private static BenchCluster start(int megabytes) {
    BenchCluster cluster = BenchCluster.start(3);
    BaoApi api = cluster.api();
    api.post("sys/mounts/kept", Json.of("type", "kv"));
    api.post("kept/app", Json.of("password", "1"));
    api.post("sys/auth/approle", Json.of("type", "approle"));
    api.post(ROLE, Json.of("token_ttl", "1h"));
    cluster.snapshot("before.snap");
    PauseBench.fill(api, megabytes);
    return cluster;
  }

  /** Deletes the role, and returns whether {@code recover} has succeeded. */
  private static boolean recover(BenchCluster cluster) throws InterruptedException {
    cluster.api().delete(ROLE);
    try {
      cluster.run("recover %s --snapshot before.snap --confirm 127.0.0.1".formatted(ROLE));
      cluster.api().get(ROLE);
      return true;
    } catch (IOException failed) {
      return false;
    }
  }

  private static Round measure(BenchCluster cluster) throws IOException, InterruptedException {
    BaoApi standby = cluster.api().through(cluster.server().standbys().getFirst().address());
    try (ReadingClient client = new ReadingClient(cluster.api(), "kept/app");
        ReadingClient standbyClient = new ReadingClient(standby, "kept/app")) {
      boolean isBack = recover(cluster);
      String output = cluster.output();
      // A standby can still be loading the snapshot when the command ends.
      Waiting.until(
          "the standby",
          Duration.ofMinutes(2),
          () -> standby.statusOf("kept/app").equals(Optional.of(200)));
      Round round =
          new Round(
              isBack && !output.contains(PauseProgress.stageMessage(RestoreStage.RETRYING_PAUSE)),
              client.longestGapSeconds(),
              standbyClient.longestGapSeconds(),
              PauseBench.seconds(PauseBench.ESTIMATE, output));
      System.out.println(round.atFirstAttempt() ? round : round + "\n" + output);
      return round;
    }
  }

  private static String row(String name, List<Round> rounds) {
    return String.format(
        Locale.ROOT,
        "| %s | %d of %d | %.1f s | %.1f s | %.1f s | %.0f s |",
        name,
        rounds.stream().filter(Round::atFirstAttempt).count(),
        rounds.size(),
        Candidate.median(rounds, Round::errors),
        rounds.stream().mapToDouble(Round::errors).max().orElseThrow(),
        rounds.stream().mapToDouble(Round::standbyErrors).max().orElseThrow(),
        Candidate.median(rounds, Round::estimated));
  }
}
