package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.iam.Policies;

/**
 * What status says about a month of metrics. LocalStack needs a query for each hour, so a longer
 * history times out on a busy machine.
 */
final class StatusHistoryIT {
  private static final Duration HOUR = Duration.ofHours(1);

  @SuppressWarnings("TimeInStaticInitializer") // All tests read the same history.
  private static final Instant NOW = Instant.now();

  private static final Instant FIRST = NOW.truncatedTo(ChronoUnit.DAYS).minus(Duration.ofDays(30));
  private static final Instant LAST_BACKUP = FIRST.plus(Duration.ofDays(10).plusHours(12));
  private static final Instant RESUMED = LAST_BACKUP.plus(Duration.ofHours(30));
  private static final Instant SILENT = FIRST.plus(Duration.ofDays(15));
  private static final Instant REPORTING = SILENT.plus(Duration.ofDays(1).plusHours(5));

  @AutoClose private static final StandInStack STACK = new StandInStack(Map.of());

  @AutoClose private final GuardedCommands cli = new GuardedCommands(Policies.allBut());

  @BeforeAll
  static void addMetrics() {
    Map<Instant, Long> ages = new HashMap<>();
    for (Instant hour = FIRST; hour.isBefore(NOW); hour = hour.plus(HOUR)) {
      boolean stopped = hour.isAfter(LAST_BACKUP) && hour.isBefore(RESUMED);
      if (hour.isBefore(SILENT) || !hour.isBefore(REPORTING)) {
        ages.put(hour, stopped ? Duration.between(LAST_BACKUP, hour).toSeconds() : 600);
      }
    }
    STACK.addMetric("NewestAgeSeconds", ages);
    STACK.addMetric("AuditProblems", Map.of(FIRST, 0L, LAST_BACKUP, 1L));
    STACK.addMetric("RestoreTestFailed", Map.of(FIRST, 1L, FIRST.plus(HOUR), 0L, SILENT, 0L));
  }

  @Test
  void historyShowsExactlyTheGaps() {
    String text = cli.run("status --since 30d").assertExitCode(1).out();

    assertThat(text)
        .contains(
            "Audits passed on 1 of 31 days, and failed on 1.",
            "Restore tests passed on 1 of 31 days, and failed on 1.");
    assertThat(row(text, "backups"))
        .isEqualTo("o".repeat(10) + "XX" + "o".repeat(3) + "??" + "o".repeat(14));
    assertThat(row(text, "audits")).isEqualTo("o" + "?".repeat(9) + "X" + "?".repeat(20));
    assertThat(row(text, "restore tests")).isEqualTo("X" + ".".repeat(14) + "o" + ".".repeat(15));
    assertThat(text.lines().dropWhile(line -> !line.startsWith("GAP")).skip(1))
        .containsExactly(
            "no backup  %s  %s  30 h".formatted(minute(LAST_BACKUP), minute(RESUMED)),
            "no data    %s  %s  29 h".formatted(minute(SILENT), minute(REPORTING)));
  }

  @Test
  void daysAfterTheGapsAreGood() {
    assertThat(cli.run("status --since 10d --json").assertExitCode(0).out())
        .contains("\"gaps\": []", "\"backups\": \"good\"");
  }

  /** CloudWatch keeps single minutes for only 15 days. */
  @Test
  void statusFindsAnOldRestoreTest() {
    assertThat(cli.run("status").assertExitCode(1).out()).containsPattern("passed, 1[56] days ago");
  }

  private static String row(String calendar, String title) {
    return Pattern.compile("(?m)^.{9}" + title + " +(\\S+)$")
        .matcher(calendar)
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.joining());
  }

  private static String minute(Instant time) {
    return time.toString().substring(0, 16).replace('T', ' ');
  }
}
