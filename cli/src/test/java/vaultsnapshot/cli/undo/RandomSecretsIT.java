package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.cli.plan.saved.PlanJson;
import vaultsnapshot.cli.undo.RandomSecret.Phase;
import vaultsnapshot.cli.undo.RandomSecret.State;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/**
 * Gives hundreds of secrets a random history each, and runs one {@code undo}. The judge knows only
 * what the API showed, and the table in undo.md. {@code -Dseed=7 -Drounds=10} plays more.
 */
@Tag("both-products")
final class RandomSecretsIT {
  private static final int SECRETS = 400;

  @AutoClose private final OperatedCluster vault = new OperatedCluster(1);
  @TempDir private Path history;

  static LongStream seeds() {
    long first = Long.getLong("seed", 1);
    return LongStream.range(first, first + Integer.getInteger("rounds", 1));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everySecretIsRightOrAConflictThatHasAReason(long seed)
      throws IOException, InterruptedException {
    vault.enable("secret", "kv2");
    Random random = new Random(seed);
    List<RandomSecret> secrets =
        IntStream.range(0, SECRETS)
            .mapToObj(i -> new RandomSecret(vault, "s" + i, random))
            .toList();
    play(secrets, Phase.BEFORE_FIRST_SNAPSHOT);
    backUp();
    play(secrets, Phase.BEFORE_START);
    Instant start = nextSecond();
    play(secrets, Phase.WITHIN_RANGE);
    Instant end = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    nextSecond();
    play(secrets, Phase.AFTER_END);
    backUp();
    play(secrets, Phase.AFTER_SECOND_SNAPSHOT);

    JsonPlan run = undo(start, end);

    List<String> conflicts = run.skipped(Skip.Category.CONFLICT);
    List<String> faults = new ArrayList<>();
    for (RandomSecret secret : secrets) {
      Optional<JsonObject> result = secret.readValue();
      List<String> codes = run.codes(secret.path()).stream().map(PlanJson::jsonName).toList();
      Optional<String> fault =
          conflicts.contains(secret.path())
              ? judgeConflict(secret, result)
              : judgeValue(secret, result, codes);
      fault.ifPresent(
          text -> faults.add("%s %s, with %s %s".formatted(secret, text, result, codes)));
    }
    assertThat(String.join("\n", faults)).isEmpty();
    assertThat(run.written()).hasSizeGreaterThan(SECRETS / 10);
    assertThat(undo(start, end).changes()).as("a second run").isEmpty();
  }

  private static Optional<String> judgeConflict(RandomSecret secret, Optional<JsonObject> result) {
    State first = secret.after(Phase.BEFORE_FIRST_SNAPSHOT);
    State atStart = secret.after(Phase.BEFORE_START);
    State inSecond = secret.after(Phase.AFTER_END);
    State now = secret.after(Phase.AFTER_SECOND_SNAPSHOT);
    if (!result.equals(now.value())) {
      return Optional.of("is a conflict, but was written");
    }

    boolean wasWrittenAfterEnd = inSecond.writesInPhase() + now.writesInPhase() > 0;
    boolean wasDeletedAtStart = atStart.value().isEmpty() && atStart.version() > 0;
    boolean isBackAtEarlierValue =
        now.value().filter(secret::hadUpToStart).isPresent()
            && !atStart.value().equals(first.value());
    boolean hasLostVersions = inSecond.oldestVersion() > first.version() + 1;
    return wasWrittenAfterEnd || wasDeletedAtStart || isBackAtEarlierValue || hasLostVersions
        ? Optional.empty()
        : Optional.of("is a needless conflict");
  }

  private static Optional<String> judgeValue(
      RandomSecret secret, Optional<JsonObject> result, List<String> codes) {
    Optional<JsonObject> first = secret.after(Phase.BEFORE_FIRST_SNAPSHOT).value();
    State atStart = secret.after(Phase.BEFORE_START);
    Optional<JsonObject> atEnd = secret.after(Phase.WITHIN_RANGE).value();
    Optional<JsonObject> now = secret.after(Phase.AFTER_SECOND_SNAPSHOT).value();

    // A value that the incident added is kept, and later work is never overwritten.
    boolean isDamaged = atStart.value().isPresent() && !atStart.value().equals(atEnd);
    if (result.equals(isDamaged ? atStart.value() : now)) {
      boolean losesLaterWork = !result.equals(now) && !now.equals(atEnd);
      return losesLaterWork ? Optional.of("has lost later work") : Optional.empty();
    }
    if (atStart.version() >= secret.after(Phase.AFTER_END).oldestVersion()) {
      return Optional.of("has a wrong value, although Vault has its start version");
    }

    // The start version was evicted, so the first snapshot's value takes its place.
    if (result.equals(now)) {
      boolean hasDamage = now.equals(atEnd) && first.isPresent() && !now.equals(first);
      return hasDamage ? Optional.of("silently keeps the damage") : Optional.empty();
    }
    // Eviction also hides a soft deletion of the first snapshot's version, which leaves no gap.
    boolean isExplained = codes.contains("start-version-evicted") || atStart.value().isEmpty();
    return result.equals(first) && isExplained
        ? Optional.empty()
        : Optional.of("silently gets an older value");
  }

  private static void play(List<RandomSecret> secrets, Phase phase) {
    secrets.forEach(secret -> secret.play(phase));
  }

  /** A snapshot's time is rounded to seconds, so it must lie well between the writes. */
  private void backUp() throws IOException, InterruptedException {
    nextSecond();
    Path snapshot = Path.of(vault.snapshot());
    Files.copy(snapshot, history.resolve(snapshot.getFileName()));
    Thread.sleep(1_600);
  }

  private static Instant nextSecond() throws InterruptedException {
    Thread.sleep(1_100);
    return Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }

  private JsonPlan undo(Instant start, Instant end) {
    String[] command = {"undo", start.toString(), end.toString(), "--history=" + history, "--json"};
    TestCommandLine terminal = TestCommandLine.compact(vault.variables());
    return JsonPlan.of(vault.run(terminal, List.of("127.0.0.1"), command), 3);
  }
}
