package vaultsnapshot.cli.plan.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.support.plans.SamplePlans;

final class PlanRecapTest {
  @Test
  void undoRepeatsItsPeriodAndConflicts() {
    PlanRecap recap = new PlanRecap(SamplePlans.incident(1), Layout.PLAIN, SamplePlans.NOW);

    assertThat(Line.join(recap.lines()))
        .contains("from 2026-12-24 13:23:00 UTC to 2026-12-24 14:23:00 UTC")
        .endsWith("Skips conflicts with later work (1): secret/app/db");
  }

  @Test
  void everyReplacementCountsAsALoss() {
    Plan plan = SamplePlans.plan(SamplePlans.change(PlannedChange.Action.REPLACE, "empty/"));
    PlanReport report = SamplePlans.report(PlanReport.Operation.UNDO, plan);

    assertThat(Line.join(new PlanRecap(report, Layout.PLAIN, SamplePlans.NOW).lines()))
        .endsWith("Loses current data (1): empty/");
  }
}
