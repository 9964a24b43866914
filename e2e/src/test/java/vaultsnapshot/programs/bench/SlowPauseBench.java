package vaultsnapshot.programs.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.regex.Pattern;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.production.ProductionCluster;
import vaultsnapshot.support.production.WorkingClients;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.support.servers.vault.ClusterBuilder;
import vaultsnapshot.support.servers.vault.ExpiringTokens;

/**
 * Compares a pause's estimate with the clients' downtime on a {@link ProductionCluster}. Start it
 * with {@code bench/pause --link}.
 */
public final class SlowPauseBench {
  private static final String ROLE = "auth/approle/role/web";
  private static final Pattern ESTIMATE = Pattern.compile("Downtime: about (\\d+) s");

  private SlowPauseBench() {}

  /**
   * Prints a line for each pause, first on a quiet cluster and then on one whose tokens expire.
   *
   * @param arguments the size of the data in MB, and the round trip in ms
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Duration roundTrip = Duration.ofMillis(Long.parseLong(arguments[1]));
    try (WorkFolder folder = WorkFolder.temporary("bench");
        ProductionCluster production =
            new ProductionCluster(HaProxy.Mode.chosen(), roundTrip, ClusterBuilder::runAutopilot)) {
      production.admin().post(ROLE);
      production.admin().snapshot(folder.resolve("before.snap"));
      production.fill(Integer.parseInt(arguments[0]));
      Files.write(folder.resolve("keys"), production.unsealKeys());
      for (int round = 0; round < Candidate.ROUNDS; round++) {
        System.out.println("quiet: " + pause(production, folder));
      }
      ExpiringTokens tokens = new ExpiringTokens(2);
      for (int round = 0; round < Candidate.ROUNDS; round++) {
        tokens.continueFor(production.admin(), Duration.ofMinutes(3));
        System.out.println("busy: " + pause(production, folder));
      }
    }
  }

  private static String pause(ProductionCluster production, WorkFolder folder)
      throws IOException, InterruptedException {
    production.admin().delete(ROLE);
    try (WorkingClients clients = production.startClients()) {
      Cost.ofCommand(
          "cd '%s' && %s recover %s --snapshot before.snap --confirm 127.0.0.1 < keys > output 2>&1 || { cat output >&2; false; }"
              .formatted(folder.path(), CommandJvm.command(), ROLE),
          production.variables());
      double downtime = clients.finish().toMillis() / 1000.0;
      assertThat(clients.confirmed()).isSubsetOf(clients.storedIn(production.admin()));
      String output = Files.readString(folder.resolve("output"));
      int estimate =
          Integer.parseInt(ESTIMATE.matcher(output).results().findFirst().orElseThrow().group(1));
      return "estimate %d s, downtime %.1f s (%.2f)%s%s"
          .formatted(
              estimate,
              downtime,
              downtime / estimate,
              output.contains(PauseProgress.stageMessage(RestoreStage.RETRYING_PAUSE))
                  ? ", with several attempts"
                  : "",
              output.contains(RestoreStageTexts.NO_DEADLOCK_GUARD_WARNING)
                  ? ", without the deadlock guard"
                  : "");
    }
  }
}
