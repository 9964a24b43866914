package vaultsnapshot.programs.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.support.production.SlowLink;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * Measures what a slow link adds to {@code recover} and {@code undo}. Start it with {@code
 * bench/recover --link}.
 */
public final class SlowRecoverBench {
  private final LocalCluster cluster;
  private final WorkFolder folder;
  private final int secrets;

  private SlowRecoverBench(LocalCluster cluster, WorkFolder folder, int secrets) {
    this.cluster = cluster;
    this.folder = folder;
    this.secrets = secrets;
  }

  /**
   * Prints the table.
   *
   * @param arguments the number of secrets
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (WorkFolder folder = WorkFolder.temporary("bench");
        LocalCluster cluster = LocalCluster.start(1);
        SlowLink link = new SlowLink(cluster.leader().address(), SlowLink.VPN_ROUND_TRIP)) {
      new SlowRecoverBench(cluster, folder, Integer.parseInt(arguments[0])).run(link);
    }
  }

  private void run(SlowLink link) throws IOException, InterruptedException {
    BaoApi admin = cluster.admin();
    admin.post("sys/mounts/secret", Json.of("type", "kv-v2"));
    admin.awaitStatus("secret/config", 200);
    IntStream.range(0, secrets)
        .parallel()
        .forEach(i ->
            admin.post(
                "secret/data/app/" + i, Json.of("data", Json.of("password", "password " + i))));
    Path snapshot = cluster.admin().snapshot(folder.resolve("before.snap"));
    List<Candidate> direct = new ArrayList<>();
    List<Candidate> distant = new ArrayList<>();
    for (String command : List.of("recover", "undo")) {
      String arguments =
          "%s '%s'"
              .formatted(
                  command.equals("undo") ? "undo" : "recover secret/app/ --snapshot", snapshot);
      direct.addAll(
          Candidate.forEachBuild(
              command, jar -> measure(jar, arguments, cluster.leader().address())));
      distant.addAll(
          Candidate.forEachBuild(
              command + " over the link", jar -> measure(jar, arguments, link.address())));
      Path own = InstalledTools.commandLineJar();
      String name = command + " --parallelism 32";
      String faster = arguments + " --parallelism 32";
      direct.add(new Candidate(name, () -> measure(own, faster, cluster.leader().address())));
      distant.add(
          new Candidate(name + " over the link", () -> measure(own, faster, link.address())));
    }
    Candidate.measure(Stream.concat(direct.stream(), distant.stream()).toList());

    System.out.printf("The snapshot has %s.%n", Amounts.formatSize(Files.size(snapshot)));
    System.out.println(
        "| | on loopback | the link adds | peak memory on loopback | over the link |");
    System.out.println("|---|---:|---:|---:|---:|");
    for (int i = 0; i < direct.size(); i++) {
      double seconds = direct.get(i).median(Cost::wallSeconds);
      System.out.printf(
          "| %s | %.1f s | %.1f s | %.0f MiB | %.0f MiB |%n",
          direct.get(i).name(),
          seconds,
          distant.get(i).median(Cost::wallSeconds) - seconds,
          direct.get(i).median(Cost::peakMib),
          distant.get(i).median(Cost::peakMib));
    }
  }

  private Cost measure(Path jar, String arguments, URI address)
      throws IOException, InterruptedException {
    BaoApi admin = cluster.admin();
    ParallelCalls.run(calls -> {
      for (String name : admin.list("secret/metadata/app")) {
        calls.add(() -> admin.delete("secret/metadata/app/" + name));
      }
    });
    Path keys = Files.write(folder.resolve("keys"), cluster.keys().unsealKeys());
    Cost cost =
        Cost.ofCommand(
            "%s %s --yes --confirm 127.0.0.1 < '%s' > /dev/null"
                .formatted(CommandJvm.command(jar), arguments, keys),
            cluster.variables(Map.of("VAULT_ADDR", address.toString())));
    assertThat(admin.list("secret/metadata/app")).hasSize(secrets);
    return cost;
  }
}
