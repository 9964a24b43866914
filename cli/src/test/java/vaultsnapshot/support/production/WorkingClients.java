package vaultsnapshot.support.production;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;

/** Applications that keep writing secrets. They record each confirmed write, and their downtime. */
public final class WorkingClients implements AutoCloseable {
  static final String MOUNT = "apps/";

  /** Behind a TCP round-robin balancer, each node gets one. */
  private static final int CLIENTS = 3;

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final String path = MOUNT + UUID.randomUUID() + "/";
  private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
  private final AtomicLong longestGapNanos = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopping;

  WorkingClients(BaoApi api) {
    for (int i = 0; i < CLIENTS; i++) {
      BaoApi own = api.fromAddress(2 + i);
      threads.add(Thread.ofPlatform().daemon().start(() -> work(own)));
    }
    Waiting.until("the first write", Duration.ofMinutes(1), () -> !confirmed.isEmpty());
  }

  private void work(BaoApi api) {
    long lastSuccess = System.nanoTime();
    while (!Thread.currentThread().isInterrupted()) {
      String name = UUID.randomUUID().toString();
      if (write(api, name)) {
        confirmed.add(name);
        longestGapNanos.accumulateAndGet(System.nanoTime() - lastSuccess, Math::max);
        lastSuccess = System.nanoTime();
        if (stopping) {
          return;
        }
      }
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }

  private boolean write(BaoApi api, String name) {
    try {
      return api.call("POST", path + name, Optional.of(Json.of("a", "b"))).isSuccess();
    } catch (TestServerException noResponse) {
      return false;
    }
  }

  public Set<String> confirmed() {
    return Set.copyOf(confirmed);
  }

  public List<String> storedIn(BaoApi api) {
    return api.list(path);
  }

  /**
   * Stops each client after its next successful write. Returns the longest time that one of them
   * went without.
   */
  public Duration finish() throws InterruptedException {
    stopping = true;
    for (Thread thread : threads) {
      assertThat(thread.join(Duration.ofMinutes(1))).as("the client can write again").isTrue();
    }
    return Duration.ofNanos(longestGapNanos.get());
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
  }
}
