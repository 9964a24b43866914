package vaultsnapshot.core.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/** Runs the CLI's commands against three nodes, immediately after one of them has failed. */
record OutageCommands(LocalCluster cluster, Path folder) {
  enum Outage {
    STANDBY_STOPPED,
    STANDBY_SEALED,
    LEADER_KILLED
  }

  /** Needs no connection to the leader. */
  static final List<String> RECOVER = List.of("recover");

  static final List<String> ALL = List.of("recover", "saved plan", "undo", "diff", "raft");

  /**
   * Commands to run with the {@code VAULT_ADDR} that {@code address} returns for the failing node.
   */
  record Route(String name, Function<LocalNode, String> address, List<String> commands) {}

  /** Returns the route with all nodes, of which the first one fails. */
  Route list() {
    return new Route(
        "list",
        failing ->
            Stream.concat(Stream.of(failing), cluster.nodes().stream())
                .distinct()
                .map(node -> node.address().toString())
                .collect(Collectors.joining(",")),
        ALL);
  }

  Route standby(List<String> commands) {
    return new Route(
        "standby",
        failing ->
            cluster.standbys().stream()
                .filter(node -> node != failing)
                .findFirst()
                .orElseThrow()
                .address()
                .toString(),
        commands);
  }

  static Route through(String name, HaProxy balancer, List<String> commands) {
    return new Route(name, _ -> balancer.address().toString(), commands);
  }

  /** Causes the outage, runs the commands, and repairs the cluster. Returns what went wrong. */
  List<String> failures(Outage outage, Route... routes) throws Exception {
    LocalNode failing =
        outage == Outage.LEADER_KILLED ? cluster.leader() : cluster.standbys().getFirst();
    List<Callable<Optional<String>>> runs = new ArrayList<>();
    for (Route route : routes) {
      for (String command : route.commands()) {
        runs.add(
            prepare(
                "%s, %s, %s".formatted(outage, route.name(), command),
                route.address().apply(failing),
                command));
      }
    }
    failing.kill();
    if (outage == Outage.STANDBY_SEALED) {
      failing.start();
    }
    List<String> failures = new ArrayList<>();
    // All commands must start before the election is over.
    try (ExecutorService threads =
        Executors.newFixedThreadPool(outage == Outage.LEADER_KILLED ? runs.size() : 1)) {
      for (Future<Optional<String>> run : threads.invokeAll(runs)) {
        run.get().ifPresent(failures::add);
      }
    }
    if (failing.isRunning()) {
      failing.kill();
    }
    cluster.startNode(failing);
    awaitStandbys();
    return failures;
  }

  private Callable<Optional<String>> prepare(String situation, String address, String command) {
    String secret = "secret/" + UUID.randomUUID();
    cluster.admin().post(secret, Json.of("password", "first"));
    String before = snapshot();
    delete(secret);
    String[] arguments =
        switch (command) {
          case "recover" -> new String[] {"recover", secret, "--snapshot", before, "--yes"};
          case "undo" -> new String[] {"undo", before, snapshot(), "--confirm", "127.0.0.1"};
          case "saved plan" ->
              new String[] {"recover", "--plan", savePlan(secret, before), "--yes"};
          case "diff" -> new String[] {"diff", before};
          default -> new String[] {"raft", "peers"};
        };
    boolean writes = !command.equals("diff") && !command.equals("raft");
    CommandRunner cli = cli(address);
    return () -> {
      Result result = cli.answer(cluster.keys().unsealKeys(), arguments);
      boolean worked =
          result.exitCode() == 0
              && (!writes || cluster.admin().statusOf(secret).equals(Optional.of(200)));
      return worked
          ? Optional.empty()
          : Optional.of(situation + ": " + result.err() + result.out());
    };
  }

  /** Waits until every standby has caught up and forwards writes. */
  void awaitStandbys() {
    delete("secret/unused");
    for (LocalNode node : unsealedStandbys()) {
      BaoApi api = node.api().withToken(cluster.keys().rootToken());
      Waiting.until(
          "a forwarded write",
          Duration.ofMinutes(1),
          () -> api.call("DELETE", "secret/unused", Optional.empty()).isSuccess());
    }
  }

  /** Waits for the standbys, because a lagging OpenBao standby would still serve the secret. */
  void delete(String secret) {
    cluster.admin().delete(secret);
    long index = appliedIndex(cluster.leader());
    for (LocalNode node : unsealedStandbys()) {
      Waiting.until(
          "the deletion",
          Duration.ofMinutes(1),
          () ->
              appliedIndex(node) >= index
                  && node.api()
                      .withToken(cluster.keys().rootToken())
                      .statusOf(secret)
                      .equals(Optional.of(404)));
    }
  }

  List<LocalNode> unsealedStandbys() {
    return cluster.standbys().stream().filter(LocalNode::isUnsealed).toList();
  }

  private String savePlan(String secret, String snapshot) {
    String file = folder.resolve(UUID.randomUUID() + ".json").toString();
    Result saved =
        cli(cluster.vaultAddress())
            .answer(
                cluster.keys().unsealKeys(),
                "recover",
                secret,
                "--snapshot",
                snapshot,
                "--out",
                file);
    saved.assertExitCode(0);
    return file;
  }

  private static long appliedIndex(LocalNode node) {
    return Json.wholeNumber(
            node.api().call("GET", "sys/leader", Optional.empty()).body(), "raft_applied_index")
        .orElse(0L);
  }

  String snapshot() {
    return cluster.admin().snapshot(folder.resolve(UUID.randomUUID() + ".snap")).toString();
  }

  CommandRunner cli(String address) {
    return new CommandRunner(cluster.variables(Map.of("VAULT_ADDR", address)));
  }
}
