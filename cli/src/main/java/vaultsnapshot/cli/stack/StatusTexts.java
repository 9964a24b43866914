package vaultsnapshot.cli.stack;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.terminal.DisplayNames;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.status.BackupStatus;
import vaultsnapshot.stack.status.HealthProblem;
import vaultsnapshot.stack.status.LoggedError;
import vaultsnapshot.stack.status.StatusColumn;

final class StatusTexts {
  private StatusTexts() {}

  static String formatTable(List<BackupStatus> statuses, Instant now) {
    TextTable table =
        new TextTable()
            .addRow(
                "CLUSTER",
                "LAST BACKUP",
                "SCHEDULE",
                "LAST AUDIT",
                "REPLICA",
                "RESTORE TEST",
                "ALARMS",
                "VERSION");
    for (BackupStatus status : statuses) {
      List<String> cells = new ArrayList<>(List.of(clusterTitle(status, statuses)));
      status.columns().forEach(column -> cells.add(cell(column, now)));
      cells.add(status.version().number().orElse("not reported yet"));
      table.addRow(cells.toArray(String[]::new));
    }
    return table.text();
  }

  static String formatProblems(List<BackupStatus> statuses) {
    List<String> lines = new ArrayList<>();
    for (BackupStatus status : statuses) {
      for (HealthProblem problem : status.problems()) {
        lines.add(
            TerminalText.escapeLine(clusterTitle(status, statuses) + ": " + problem.message()));
      }
      escapedErrorLines(status)
          .forEach(error ->
              lines.add(TerminalText.escapeLine(clusterTitle(status, statuses)) + ": " + error));
    }
    return String.join("\n", lines);
  }

  /** The messages were already escaped for the terminal when the log was read. */
  static List<String> escapedErrorLines(BackupStatus status) {
    return Stream.concat(
            status.lastBackup().error().map(error -> describe("backup", error)).stream(),
            status.lastAudit().error().map(error -> describe("audit", error)).stream())
        .toList();
  }

  private static String describe(String function, LoggedError error) {
    return (error.newest()
            ? "The %s function's newest error, at %s: %s"
            : "One of the %s function's errors, at %s: %s")
        .formatted(function, error.time().truncatedTo(ChronoUnit.SECONDS), error.message());
  }

  static List<String> noteLines(List<BackupStatus> statuses) {
    List<String> lines = new ArrayList<>();
    for (BackupStatus status : statuses) {
      for (String note : status.notes()) {
        lines.add(
            TerminalText.escapeLine("Note for " + clusterTitle(status, statuses) + ": " + note));
      }
    }
    return lines;
  }

  /** Adds the stack and Region if two stacks have the same ClusterName. */
  private static String clusterTitle(BackupStatus status, List<BackupStatus> all) {
    long sameNameCount =
        all.stream().filter(other -> other.cluster().equals(status.cluster())).count();
    return sameNameCount == 1
        ? status.cluster()
        : "%s (%s, %s)".formatted(status.cluster(), status.stack(), status.region());
  }

  private static String cell(StatusColumn column, Instant now) {
    // Translate each state separately, because the alarms column can list several.
    String state =
        Stream.of(column.label().split(", "))
            .map(DisplayNames::fromJsonValue)
            .collect(Collectors.joining(", "));
    if (column.time().isEmpty()) {
      return state;
    }
    String ageText = formatDuration(Duration.between(column.time().get(), now)) + " ago";
    return column.label().equals(StatusColumn.OK) ? ageText : state + ", " + ageText;
  }

  private static String formatDuration(Duration time) {
    if (time.toHours() < 2) {
      // Never show a negative age, although this machine's clock can be behind AWS's.
      return Math.max(0, time.toMinutes()) + " min";
    }
    return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
  }

  static String json(List<BackupStatus> statuses, boolean healthy) {
    List<JsonObject> all = statuses.stream().map(StatusTexts::json).toList();
    return JsonMapper.format(Json.of("healthy", healthy, "clusters", all)).strip();
  }

  static JsonObject json(BackupStatus status) {
    return Json.of(
        "cluster", status.cluster(),
        "stack", status.stack(),
        "region", status.region(),
        "version", status.version().number(),
        "healthy", status.isHealthy(),
        "lastBackup", json(status.lastBackup()),
        "schedule", json(status.schedule()),
        "lastAudit", json(status.lastAudit()),
        "copy", json(status.replication()),
        "restoreTest", json(status.restoreTest()),
        "alarms", json(status.alarms()),
        "problems", status.problems().stream().map(JsonMapper::toObject).toList(),
        "notes", status.notes());
  }

  private static JsonObject json(StatusColumn column) {
    return Json.of(
        "state", column.label(),
        "time", column.time().map(Instant::toString),
        "error", column.error().map(JsonMapper::toObject));
  }
}
