package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * Measures what the checks with keys add to a restore, from the command's start until the cluster
 * answers. Start it with {@code bench/restore}.
 */
public final class RestoreBench {
  private RestoreBench() {}

  /**
   * Fills a cluster, and restores it in turns without keys, with keys, and as a copy.
   *
   * @param arguments the size of the data in MB
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int megabytes = Integer.parseInt(arguments[0]);
    try (BenchCluster cluster = BenchCluster.start()) {
      BaoApi api = cluster.api();
      api.post("sys/mounts/kept", Json.of("type", "kv"));
      IntStream.range(0, PauseBench.SECRETS_PER_MEGABYTE * megabytes)
          .parallel()
          .forEach(i -> api.post("kept/" + i, PauseBench.secret(i)));
      cluster.snapshot("old.snap");
      List<Candidate> restores = new ArrayList<>();
      restores.add(
          new Candidate(
              "without keys", () -> restore(cluster, InstalledTools.commandLineJar(), "")));
      restores.addAll(
          Candidate.forEachBuild("with keys", jar -> restore(cluster, jar, " --decrypt")));
      restores.addAll(Candidate.forEachBuild("copy", jar -> copy(cluster, jar)));
      Candidate.measure(restores);
      double withoutKeys = restores.getFirst().median(Cost::wallSeconds);
      for (Candidate restore : restores) {
        double seconds = restore.median(Cost::wallSeconds);
        System.out.printf(
            Locale.ROOT, "%s: %.1f s (%.2f)%n", restore.name(), seconds, seconds / withoutKeys);
      }
    }
  }

  /** The command ends when the cluster answers. */
  private static Cost restore(BenchCluster cluster, Path jar, String options)
      throws IOException, InterruptedException {
    cluster.api().post("kept/later", Json.of("password", "1"));
    String host = cluster.server().leader().address().getHost();
    Cost cost = cluster.run(jar, "restore old.snap --confirm " + host + options);
    if (cluster.output().contains("1 added") == options.isEmpty()) {
      throw new IllegalStateException("The command made other checks: " + cluster.output());
    }
    cluster.shell("rm ./*-before-restore.snap");
    return cost;
  }

  private static Cost copy(BenchCluster source, Path jar) throws IOException, InterruptedException {
    try (BenchCluster target = BenchCluster.start()) {
      Files.write(
          target.folder().resolve("keys"),
          Stream.concat(source.unsealKeys().stream(), target.unsealKeys().stream()).toList());
      Cost cost =
          target.shell(
              "%s restore '%s' --copy --no-backup --confirm 127.0.0.1 < keys > output"
                  .formatted(CommandJvm.command(jar), source.folder().resolve("old.snap")));
      target.api().get("kept/0");
      return cost;
    }
  }
}
