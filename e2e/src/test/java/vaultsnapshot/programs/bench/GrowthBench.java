package vaultsnapshot.programs.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.ClusterBuilder;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * Measures how the commands' CPU time grows with each kind of thing. Start it with {@code
 * bench/growth}.
 */
public final class GrowthBench {
  private static final double MAX_FACTOR = 12;

  /** The start varies by this much, so a shorter time counts as this. */
  private static final double NOISE_SECONDS = 0.2;

  private static final String USER = "auth/userpass/users/ann";
  private static final String ROLE = "auth/approle/role/web";
  private static final String GROUP = "identity/group/name/all";
  private static final List<String> COMMANDS = List.of("`diff`", "`recover`", "`undo`");

  private GrowthBench() {}

  /**
   * Something of which a cluster can have many.
   *
   * @param size the larger number
   * @param fill gets the number
   * @param paths what the accident deletes
   * @param recovered the paths for {@code recover}
   */
  private record Kind(
      String name,
      int size,
      ObjIntConsumer<BaoApi> fill,
      IntFunction<List<String>> paths,
      IntFunction<List<String>> recovered) {}

  private static List<Kind> kinds() {
    IntFunction<List<String>> user = _ -> List.of(USER);
    return List.of(
        new Kind("namespaces", 600, each("sys/namespaces/n%d", Json.of()), user, user),
        new Kind(
            "mounts",
            600,
            GrowthBench::enableEngines,
            numbered("sys/mounts/m%d"),
            numbered("m%d/")),
        new Kind(
            "policies",
            5_000,
            each("sys/policies/acl/p%d", Json.of("policy", "#")),
            numbered("sys/policies/acl/p%d"),
            _ -> List.of("sys/policies/acl/")),
        new Kind(
            "entities",
            5_000,
            each("identity/entity/name/e%d", Json.of()),
            numbered("identity/entity/name/e%d"),
            _ -> List.of("identity/entity/")),
        new Kind(
            "members of one group",
            5_000,
            GrowthBench::createGroup,
            _ -> List.of(GROUP),
            _ -> List.of(GROUP)),
        new Kind(
            "secret IDs",
            5_000,
            each(ROLE + "/secret-id", Json.of()),
            _ -> List.of(ROLE),
            _ -> List.of(ROLE)),
        new Kind(
            "leases",
            10_000,
            each("auth/token/create", Json.of("policies", "default", "ttl", "24h")),
            user,
            user));
  }

  /**
   * Exits with 1 if a command's time grows too fast. The arguments name kinds; without any, all are
   * measured.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> rows = new ArrayList<>();
    boolean isGood = true;
    double start = measure(kinds().getFirst(), 0).getFirst();
    for (Kind kind : kinds()) {
      if (arguments.length > 0 && Stream.of(arguments).noneMatch(kind.name()::startsWith)) {
        continue;
      }
      List<Double> few = measure(kind, kind.size() / 10);
      List<Double> many = measure(kind, kind.size());
      StringBuilder row =
          new StringBuilder(String.format(Locale.ROOT, "| %,d %s |", kind.size(), kind.name()));
      for (int i = 0; i < COMMANDS.size(); i++) {
        double seconds = Math.max(many.get(i) - start, NOISE_SECONDS);
        double factor = seconds / Math.max(few.get(i) - start, NOISE_SECONDS);
        isGood &= factor <= MAX_FACTOR;
        row.append(String.format(Locale.ROOT, " %.1f s, %.1f times |", seconds, factor));
      }
      rows.add(row.toString());
      System.out.println(row);
    }
    System.out.printf(
        Locale.ROOT,
        "%nThe start takes %.1f s.%n| | %s |%n|---|---:|---:|---:|%n",
        start,
        String.join(" | ", COMMANDS));
    rows.forEach(System.out::println);
    System.exit(isGood ? 0 : 1);
  }

  /** Returns the CPU time of each command. */
  private static List<Double> measure(Kind kind, int count)
      throws IOException, InterruptedException {
    try (BenchCluster cluster =
        new BenchCluster(
            LocalCluster.builder().configure(GrowthBench::allowLargeGroups).start(),
            WorkFolder.temporary("bench"))) {
      BaoApi api = cluster.api();
      Stream.of("userpass", "approle")
          .forEach(type -> api.post("sys/auth/" + type, Json.of("type", type)));
      api.post(USER, Json.of("password", "secret"));
      api.post(ROLE);
      kind.fill().accept(api, count);
      cluster.snapshot("from.snap");
      Files.write(cluster.folder().resolve("paths"), kind.recovered().apply(count));
      Runnable accident =
          () -> {
            kind.paths().apply(count).parallelStream().forEach(api::delete);
            cluster.snapshot("to.snap");
          };
      return Candidate.measure(
              List.of(
                  new Candidate(
                      COMMANDS.get(0),
                      () -> {
                        accident.run();
                        return cluster.run("diff from.snap to.snap");
                      }),
                  new Candidate(
                      COMMANDS.get(1),
                      () ->
                          cluster.run(
                              "recover --snapshot from.snap --paths paths --exact --yes --confirm 127.0.0.1")),
                  new Candidate(
                      COMMANDS.get(2),
                      () -> {
                        accident.run();
                        return cluster.run("undo from.snap to.snap --confirm 127.0.0.1");
                      })))
          .stream()
          .map(candidate -> candidate.median(Cost::cpuSeconds))
          .toList();
    }
  }

  private static IntFunction<List<String>> numbered(String path) {
    return count ->
        IntStream.range(0, count)
            .mapToObj(number -> path.replace("%d", Integer.toString(number)))
            .toList();
  }

  private static ObjIntConsumer<BaoApi> each(String path, JsonObject body) {
    return (api, count) ->
        numbered(path).apply(count).parallelStream().forEach(own -> api.post(own, body));
  }

  private static void enableEngines(BaoApi api, int count) {
    each("sys/mounts/m%d", Json.of("type", "kv")).accept(api, count);
    each("m%d/db", Json.of("password", "secret")).accept(api, count);
  }

  private static void createGroup(BaoApi api, int count) {
    each("identity/entity/name/e%d", Json.of()).accept(api, count);
    api.post(GROUP, Json.of("member_entity_ids", api.list("identity/entity/id")));
  }

  private static void allowLargeGroups(JsonObject node) {
    ClusterBuilder.listenerOf(node).addProperty("max_request_json_strings", 100_000);
  }
}
