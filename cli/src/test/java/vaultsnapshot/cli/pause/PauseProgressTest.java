package vaultsnapshot.cli.pause;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.vault.LogicalApi;

final class PauseProgressTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final PrintStream screen = new PrintStream(out, true, UTF_8);
  private final PauseProgress progress =
      new PauseProgress(Contexts.printingTo(screen, Map.of()), "vault", () -> {});

  @Test
  void deniedEndAsksForAnAdministrator() {
    try (SimulatedCluster cluster = new SimulatedCluster(1)) {
      cluster.deny("GET sys/quotas/");
      LogicalApi api = LogicalApi.of(cluster.session(), "");

      progress.onCannotEndPauseYet(
          Optional.empty(), catchIOException(() -> ClientPause.readCurrent(api)), Optional.empty());
    }

    assertThat(out.toString(UTF_8))
        .containsSubsequence("administrator", "end-pause")
        .doesNotContain("until a node is active");
  }

  @Test
  void lengthOfThePauseIsShownEveryTenSeconds() {
    IntStream.range(0, 30).mapToObj(Duration::ofSeconds).forEach(progress::onStillPaused);

    assertThat(out.toString(UTF_8).lines())
        .containsExactly(
            "Client requests have been paused for 10 s so far.",
            "Client requests have been paused for 20 s so far.");
  }
}
