package vaultsnapshot.cli.stack;

import com.google.gson.JsonObject;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.status.BackupStatus;
import vaultsnapshot.stack.status.Gap;
import vaultsnapshot.stack.status.HealthHistory;
import vaultsnapshot.stack.status.HealthHistory.Day;
import vaultsnapshot.stack.status.HealthHistory.Result;

/** Formats {@code status --since}: a calendar of daily results, and the gaps in the backups. */
final class HealthHistoryTexts {
  private static final String DAY_NUMBERS = "1   5    10   15   20   25   30";
  private static final String LEGEND =
      "o good   X overdue or failed   ? no data   . no restore test";
  private static final String ROW_FORMAT = "%-9s%-15s%s";

  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm").withZone(ZoneOffset.UTC);

  private HealthHistoryTexts() {}

  static String formatCalendars(List<HealthHistory> histories) {
    List<String> parts = new ArrayList<>();
    for (HealthHistory history : histories) {
      parts.add(
          "%s, from %s to %s in UTC. Backups count as overdue after %s h (MaxAgeHours)."
              .formatted(
                  TerminalText.escapeLine(history.cluster()),
                  history.days().getFirst().date(),
                  history.days().getLast().date(),
                  history.maxAgeHours()));
      parts.add(ROW_FORMAT.formatted("", "", DAY_NUMBERS) + "\n" + formatMonths(history.days()));
      parts.add(LEGEND);
      parts.add(
          formatSummary("Audits", history, Day::audits)
              + "\n"
              + formatSummary("Restore tests", history, Day::restoreTests));
      parts.add(formatGaps(history));
    }
    return String.join("\n\n", parts);
  }

  private static String formatMonths(List<Day> days) {
    Map<YearMonth, List<Day>> months = new TreeMap<>();
    for (Day day : days) {
      months.computeIfAbsent(YearMonth.from(day.date()), _ -> new ArrayList<>()).add(day);
    }
    List<String> blocks = new ArrayList<>();
    months.forEach((month, daysOfMonth) ->
        blocks.add(
            String.join(
                "\n",
                ROW_FORMAT.formatted(
                    month, "backups", formatDaySymbols(daysOfMonth, Day::backups, '?')),
                ROW_FORMAT.formatted("", "audits", formatDaySymbols(daysOfMonth, Day::audits, '?')),
                ROW_FORMAT.formatted(
                    "", "restore tests", formatDaySymbols(daysOfMonth, Day::restoreTests, '.')))));
    return String.join("\n\n", blocks);
  }

  private static String formatDaySymbols(
      List<Day> days, Function<Day, Result> resultOfDay, char noDataSymbol) {
    StringBuilder symbols =
        new StringBuilder(" ".repeat(days.getFirst().date().getDayOfMonth() - 1));
    for (Day day : days) {
      symbols.append(
          switch (resultOfDay.apply(day)) {
            case GOOD -> 'o';
            case FAILED -> 'X';
            case NO_DATA -> noDataSymbol;
          });
    }
    return symbols.toString();
  }

  private static String formatSummary(
      String title, HealthHistory history, Function<Day, Result> resultOfDay) {
    List<Result> results = history.days().stream().map(resultOfDay).toList();
    return "%s passed on %d of %s, and failed on %d.%s"
        .formatted(
            title,
            Collections.frequency(results, Result.GOOD),
            Amounts.pluralize(results.size(), "day"),
            Collections.frequency(results, Result.FAILED),
            results.contains(Result.NO_DATA) ? " The other days have no result." : "");
  }

  private static String formatGaps(HealthHistory history) {
    if (history.gaps().isEmpty()) {
      return history.hasDataAndNoGaps() ? "The backups have no gaps." : "There is no data yet.";
    }
    TextTable table = new TextTable().addRow("GAP", "START (APPROX.)", "END (APPROX.)", "LENGTH");
    for (Gap gap : history.gaps()) {
      table.addRow(
          JsonMapper.kebabCase(gap.kind()).replace('-', ' '),
          TIME_FORMAT.format(gap.from()),
          TIME_FORMAT.format(gap.to()),
          Math.ceilDiv(Duration.between(gap.from(), gap.to()).toMinutes(), 60) + " h");
    }
    return table.text();
  }

  static String json(
      List<HealthHistory> histories, List<BackupStatus> unreadableClusters, boolean hasNoGaps) {
    List<JsonObject> clusters = new ArrayList<>();
    for (HealthHistory history : histories) {
      clusters.add(
          Json.of(
              "cluster", history.cluster(),
              "noGaps", history.hasDataAndNoGaps(),
              "maxAgeHours", new BigDecimal(history.maxAgeHours()),
              "gaps", history.gaps().stream().map(JsonMapper::toObject).toList(),
              "days", history.days().stream().map(HealthHistoryTexts::json).toList()));
    }
    for (BackupStatus status : unreadableClusters) {
      clusters.add(
          Json.of(
              "cluster", status.cluster(),
              "noGaps", false,
              "problems", status.problems().stream().map(JsonMapper::toObject).toList()));
    }
    return JsonMapper.format(Json.of("noGaps", hasNoGaps, "clusters", clusters)).strip();
  }

  private static JsonObject json(Day day) {
    return Json.of(
        "date", day.date().toString(),
        "backups", JsonMapper.kebabCase(day.backups()),
        "audits", JsonMapper.kebabCase(day.audits()),
        "restoreTests", JsonMapper.kebabCase(day.restoreTests()));
  }
}
