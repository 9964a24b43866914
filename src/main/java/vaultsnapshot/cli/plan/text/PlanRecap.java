package vaultsnapshot.cli.plan.text;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.plan.PlannedChange;

/**
 * The few lines that precede an approval prompt if the start of the plan has scrolled off the
 * screen: the cluster, the snapshot, access changes, lost work and downtime.
 */
public record PlanRecap(PlanReport report, Layout layout, Instant now) {
  private static final int MAX_PATHS = 3;

  /** Returns whether so many rows, followed by a prompt, push the first one off the screen. */
  public boolean isNeededAfter(int rows, String prompt) {
    return rows + heightOf(prompt) > layout.window().rows();
  }

  public int heightOf(String text) {
    return Line.height(Line.wrap("", text, Colour.NONE, layout), layout);
  }

  public List<Line> lines() {
    List<String> risks = new ArrayList<>();
    list("Access changes", change -> change.access().isPresent()).ifPresent(risks::add);
    list("Loses current data", this::losesWork).ifPresent(risks::add);

    List<Line> lines = new ArrayList<>(List.of(Line.EMPTY));
    lines.addAll(Line.wrap("", target() + " " + downtime(), Colour.BOLD, layout));
    lines.addAll(Line.wrap("", String.join("\n", risks), Colour.YELLOW, layout));
    return lines;
  }

  private String target() {
    PlanReport.Cluster cluster = report.cluster();
    return "In short: this changes %s (%s), using the snapshot of %s."
        .formatted(
            SafeText.word(report.clusterName().orElse(cluster.name())),
            Printable.line(cluster.address()),
            Times.withAge(report.snapshots().getFirst().takenAt(), now));
  }

  private String downtime() {
    return report
        .downtime()
        .map(time -> PlanRenderer.duration(Duration.ofSeconds(time.seconds())))
        .map("Downtime: about %s."::formatted)
        .orElse("No downtime.");
  }

  private boolean losesWork(PlannedChange change) {
    return change.isIrreversible()
        || change.writeTimes().areOutside()
        || ShortenedPlanRisk.losesWork(change, report.window());
  }

  private Optional<String> list(String label, Predicate<PlannedChange> isListed) {
    List<PlannedChange> changes = report.plan().changes().stream().filter(isListed).toList();
    if (changes.isEmpty()) {
      return Optional.empty();
    }
    List<String> first =
        changes.stream()
            .limit(MAX_PATHS)
            .map(change -> report.suggestions().path(change.path()))
            .toList();
    String more = changes.size() > MAX_PATHS ? ", ..." : "";
    return Optional.of(
        "%s (%d): %s%s".formatted(label, changes.size(), String.join(", ", first), more));
  }
}
