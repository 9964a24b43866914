package vaultsnapshot.cli.plan.text;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.NoteRenderer;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.OutputMode;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.SnapshotWarning;

/**
 * The first lines of a plan: its cluster, its snapshots, and warnings about those snapshots.
 *
 * @param snapshotsNeedingLocation those whose location the command neither printed nor was given
 * @param explanations the background that the command left out earlier, to keep its output short
 * @param printedWarnings the warnings that the plan's reader has already seen
 */
record PlanHeader(
    PlanReport report,
    Layout layout,
    Instant now,
    OutputMode outputMode,
    List<PlanReport.Snapshot> snapshotsNeedingLocation,
    List<String> explanations,
    Set<String> printedWarnings) {

  private static final String INDENT = " ".repeat("Snapshot: ".length());

  /** Returns a header that doesn't depend on what a command has printed before it. */
  static PlanHeader standalone(PlanReport report, Layout layout, Instant now) {
    return new PlanHeader(report, layout, now, OutputMode.FULL, List.of(), List.of(), Set.of());
  }

  /** Adds what the command hasn't printed so far. The details view passes a fuller output mode. */
  static PlanHeader of(PlanReport report, CommandContext context, OutputMode outputMode) {
    List<String> explanations =
        outputMode.shows(TextKind.EXPLANATION)
            ? context.outputState().deferredDetails()
            : List.of();
    // Warnings go to standard error, so the reader of a redirected plan hasn't seen them.
    Set<String> printedWarnings =
        context.layouts().areMerged() ? context.outputState().printedWarnings() : Set.of();
    return new PlanHeader(
        report,
        context.layouts().out(),
        context.clock().instant(),
        outputMode,
        findSnapshotsNeedingLocation(report, context),
        explanations,
        printedWarnings);
  }

  private static List<PlanReport.Snapshot> findSnapshotsNeedingLocation(
      PlanReport report, CommandContext context) {
    if (context.outputMode().shows(TextKind.CHOSEN_SNAPSHOT)) {
      return List.of(); // The command printed each location when it chose the snapshot.
    }
    return report.snapshots().stream()
        .filter(snapshot -> !context.outputState().isInCommandLine(snapshot.location()))
        .toList();
  }

  PlanHeader withReport(PlanReport other) {
    return new PlanHeader(
        other, layout, now, outputMode, snapshotsNeedingLocation, explanations, printedWarnings);
  }

  List<Line> lines() {
    List<Line> lines = new ArrayList<>(wrap(describeCluster()));
    lines.addAll(sourceLines());
    lines.addAll(wrap(String.join("\n", explanations)));
    for (String warning : unseenSnapshotWarnings()) {
      lines.addAll(Line.wrap("", warning, Colour.YELLOW, layout));
    }
    lines.add(Line.EMPTY);
    return lines;
  }

  private String describeCluster() {
    PlanReport.Cluster cluster = report.cluster();
    String name = report.storedClusterName().orElse(cluster.name());

    String details = TerminalText.escapeLine(cluster.address());
    boolean hasOtherName = !cluster.name().isEmpty() && !cluster.name().equals(name);
    if (hasOtherName && outputMode.shows(TextKind.EXPLANATION)) {
      details = ShellText.quote(cluster.name()) + ", " + details;
    }
    String namespaceSuffix =
        cluster.namespace().isEmpty()
            ? ""
            : ", only namespace " + ShellText.quote(cluster.namespace());
    return "Cluster:  %s (%s)%s\n".formatted(ShellText.quote(name), details, namespaceSuffix);
  }

  private List<String> unseenSnapshotWarnings() {
    return report.plan().notices().stream()
        .filter(SnapshotWarning::isSnapshotWarning)
        .map(notice -> NoteRenderer.renderPlanNote(report, notice))
        .filter(warning -> !printedWarnings.contains(warning))
        .toList();
  }

  /** Returns where the data comes from: a version, a snapshot, or the period that is reverted. */
  private List<Line> sourceLines() {
    if (report.snapshots().isEmpty()) {
      return wrap("Source:   the secret's version history in this cluster");
    }
    PlanReport.Snapshot first = report.snapshots().getFirst();
    PlanReport.Snapshot last = report.snapshots().getLast();
    if (report.operation() == PlanReport.Operation.RECOVER) {
      return linesWithLocation(
          "Snapshot: " + PlanTimes.formatWithAge(first.takenAt(), now), first, "");
    }
    String fromText = "Reverts:  changes from " + PlanTimes.formatWithZone(first.takenAt());
    if (report.snapshots().size() == 1) {
      return linesWithLocation(fromText, first, " to now");
    }
    String toText = "to " + PlanTimes.formatWithZone(last.takenAt());
    if (snapshotsNeedingLocation.isEmpty()) {
      return wrap(fromText + " " + toText);
    }
    List<Line> lines = new ArrayList<>(linesWithLocation(fromText, first, ""));
    lines.addAll(linesWithLocation(INDENT + toText, last, ""));
    return lines;
  }

  private List<Line> linesWithLocation(
      String textBefore, PlanReport.Snapshot snapshot, String textAfter) {
    if (!snapshotsNeedingLocation.contains(snapshot)) {
      return wrap(textBefore + textAfter);
    }
    String suffix = "(" + TerminalText.escapeLine(snapshot.location()) + ")" + textAfter;
    String separator = textBefore.length() + suffix.length() < layout.width() ? " " : "\n" + INDENT;
    return wrap(textBefore + separator + suffix);
  }

  private List<Line> wrap(String text) {
    return Line.wrap("", text, Colour.NONE, layout);
  }
}
