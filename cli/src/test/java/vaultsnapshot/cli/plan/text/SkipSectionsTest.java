package vaultsnapshot.cli.plan.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.plans.SamplePlans;

/** The sections for what an undo leaves. Its snapshots are from 13:23 and 14:23. */
final class SkipSectionsTest {

  @ParameterizedTest
  @ValueSource(ints = {2, 200})
  void conflictsWithDifferentReasonsShareOneHeading(int groupSize) {
    Stream<Skip> group =
        Stream.iterate(0, i -> i + 1).limit(groupSize).map(i -> conflict("secret/" + i, "value"));
    List<Skip> skips =
        Stream.concat(group, Stream.of(conflict("auth/approle/role/web", "token_ttl"))).toList();

    assertThat(screen(report(skips)))
        .containsOnlyOnce("Conflicts, skipped")
        .containsSubsequence(
            "Conflicts, skipped (%d)".formatted(groupSize + 1), "role/web", "For each of these");
  }

  @Test
  void otherCategoryKeepsItsHeading() {
    assertThat(screen(report(List.of(conflict("secret/a", "value"), addedUser()))))
        .contains("Conflicts, skipped (1)", "Added access that still exists (1)");
  }

  @ParameterizedTest
  @CsvSource({
    "13:40, 13:45, true",
    "13:23, 13:45, true",
    "13:40,, true",
    "13:23, 14:23, false",
    ",, false"
  })
  void removalCommandSaysWhetherTheItemMayBeFromOutsideTheTimes(
      String start, String end, boolean isWider) {
    PlanReport sample = report(List.of(addedUser()));
    PlanReport report =
        new PlanReport(
            sample.operation(),
            sample.cluster(),
            sample.storedClusterName(),
            sample.snapshots(),
            new TimeWindow(timeOf(Optional.ofNullable(start)), timeOf(Optional.ofNullable(end))),
            sample.plan(),
            sample.downtime(),
            sample.excludedPaths(),
            sample.suggester());

    String text = screen(report).replaceAll("\\s+", " ");

    assertThat(text).contains("vault delete");
    assertThat(text.matches(".*from outside your times\\. To remove .*")).isEqualTo(isWider);
  }

  private static Optional<Instant> timeOf(Optional<String> time) {
    return time.map(text -> Instant.parse("2026-12-24T" + text + ":00Z"));
  }

  private static Skip conflict(String path, String field) {
    return new Skip(
        new FullPath(path), Skip.Category.CONFLICT, MergeSkipReason.EDITED_LATER.note(field));
  }

  private static Skip addedUser() {
    FullPath user = new FullPath("auth/userpass/users/new");
    return new Skip(user, Skip.Category.ADDED_ACCESS, MergeSkipReason.ADDED_ACCESS.noteAbout(user));
  }

  private static PlanReport report(List<Skip> skips) {
    return SamplePlans.report(PlanReport.Operation.UNDO, Plan.of(List.of(), skips, List.of(), 0));
  }

  private static String screen(PlanReport report) {
    return Line.join(
        new PlanRenderer(report, new Layout(120), SamplePlans.NOW).renderToFit("type d"));
  }
}
