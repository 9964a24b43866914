package vaultsnapshot.cli.plan.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.plan.SamplePlans;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;

final class PlanRecapTest {
  @Test
  void undoRepeatsItsPeriodAndConflicts() {
    PlanRecap recap = new PlanRecap(SamplePlans.incident(1), Layout.PLAIN, SamplePlans.NOW);

    assertThat(Line.join(recap.lines()))
        .contains("from 2026-12-24 13:23:00 UTC to 2026-12-24 14:23:00 UTC")
        .endsWith("Skips conflicts (1): secret/app/db");
  }
}
