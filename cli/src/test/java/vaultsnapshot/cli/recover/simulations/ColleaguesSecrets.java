package vaultsnapshot.cli.recover.simulations;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.simulation.RandomWork;

/**
 * KV v2 secrets that colleagues write just before an incident's start and just after its end. They
 * have their own engine, because a random incident could erase their history.
 */
final class ColleaguesSecrets {
  private static final List<String> NAMES =
      IntStream.range(0, 8).mapToObj(i -> "colleagues/data/s" + i).toList();

  private final OperatedCluster vault;
  private final Random random;
  private final Path history;
  private int writeCount;

  ColleaguesSecrets(OperatedCluster vault, long seed) {
    this.vault = vault;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.history = Unchecked.get(() -> Files.createTempDirectory(vault.file(""), "history"));
    vault.enable(RandomWork.RESERVED_ENGINE, "kv2");
    NAMES.forEach(this::write);
  }

  Path history() {
    return history;
  }

  String backUp() {
    nextSecond();
    Path snapshot = Path.of(vault.snapshot());
    return Unchecked.get(() -> Files.copy(snapshot, history.resolve(snapshot.getFileName())))
        .toString();
  }

  /** Also creates a secret, which the incident then damages. Returns the start time. */
  Instant writeBeforeStart() {
    nextSecond();
    writeSome();
    write("colleagues/data/new");
    return nextSecond();
  }

  void damage() {
    write("colleagues/data/new");
    write(NAMES.getFirst());
    writeSome();
  }

  /** Returns the end time. */
  Instant writeAfterEnd() {
    Instant end = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    nextSecond();
    writeSome();
    return end;
  }

  private void writeSome() {
    NAMES.stream().filter(_ -> random.nextInt(3) == 0).forEach(this::write);
  }

  /** Each value is new, so that none looks like a rollback. */
  private void write(String path) {
    vault.write(path, "{'data':{'a':'value %d'}}", ++writeCount);
  }

  /** Typed times and the times of snapshots have whole seconds. */
  private static Instant nextSecond() {
    Instant next = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Waiting.until("the next second", Duration.ofSeconds(10), () -> Instant.now().isAfter(next));
    return next;
  }
}
