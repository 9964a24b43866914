package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;

/**
 * Clients that write secrets and log in through all nodes. Each request comes from a new address,
 * as in a Kubernetes cluster whose pods come and go.
 */
final class NewClients implements AutoCloseable {
  private static final int MAX_CLIENTS = 3_000;
  private static final int THREADS = 3;
  private static final Duration DELAY = Duration.ofMillis(50);

  /** Shared by all tests, because a quota remembers an address. */
  private static final AtomicInteger LAST_ADDRESS = new AtomicInteger(250);

  private final LocalCluster cluster;
  private final List<String> secretPrefixes;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final AtomicInteger started = new AtomicInteger();
  private final Queue<String> secrets = new ConcurrentLinkedQueue<>();
  private final Queue<String> tokens = new ConcurrentLinkedQueue<>();
  private volatile boolean isStopped;

  /** The cluster needs an AppRole with the role ID {@code app}, and without a secret ID. */
  NewClients(LocalCluster cluster, List<String> secretPrefixes) {
    this.cluster = cluster;
    this.secretPrefixes = secretPrefixes;
    IntStream.range(0, THREADS).forEach(_ -> threads.execute(this::run));
  }

  /** Returns a client that Vault hasn't seen yet. */
  static BaoApi next(BaoApi api) {
    return api.fromAddress(LAST_ADDRESS.incrementAndGet());
  }

  private void run() {
    while (!isStopped && started.get() < MAX_CLIENTS) {
      try {
        send(started.getAndIncrement());
      } catch (UncheckedIOException unanswered) {
        // A node drops connections while it restores. Such a write wasn't acknowledged.
      }
      LockSupport.parkNanos(DELAY.toNanos());
    }
  }

  private void send(int number) {
    List<LocalNode> nodes = cluster.nodes();
    BaoApi client = next(nodes.get(number % nodes.size()).api());
    int kind = number / nodes.size() % (secretPrefixes.size() + 1);
    if (kind == secretPrefixes.size()) {
      BaoAnswer login =
          client.call("POST", "auth/approle/login", Optional.of(Json.of("role_id", "app")));
      if (login.isSuccess()) {
        tokens.add(login.token());
      }
      return;
    }

    String path = secretPrefixes.get(kind) + UUID.randomUUID();
    BaoApi writer = client.withToken(cluster.keys().rootToken());
    if (writer.call("POST", path, Optional.of(Json.of("a", 1))).isSuccess()) {
      secrets.add(path);
    }
  }

  void awaitMore(int count) {
    int goal = started.get() + count;
    Waiting.until(count + " more clients", Duration.ofMinutes(2), () -> started.get() >= goal);
  }

  /** Stops the clients, and returns how many of their acknowledged writes Vault doesn't have. */
  long stopAndCountLostWrites() {
    close();
    assertThat(secrets).isNotEmpty();
    assertThat(tokens).isNotEmpty();

    BaoApi admin = cluster.admin();
    Stream<Optional<Integer>> statuses =
        Stream.concat(
            secrets.stream().map(admin::statusOf),
            tokens.stream()
                .map(token -> admin.withToken(token).statusOf("auth/token/lookup-self")));
    return statuses.filter(status -> !status.equals(Optional.of(200))).count();
  }

  @Override
  public void close() {
    isStopped = true;
    threads.close();
  }
}
