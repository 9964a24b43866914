package vaultsnapshot.cli.recover;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import vaultsnapshot.cli.plan.PlanRenderer;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.write.pause.PauseSchedule;

/** The warnings about the timing of a pause. */
final class ScheduleTexts {
  private static final int NAMED = 5;

  private ScheduleTexts() {}

  static List<String> plan(PauseSchedule schedule) {
    List<String> lines = new ArrayList<>();

    if (schedule.mayLoseWrites()) {
      lines.add(
          schedule.attempts() == 1
              ? "The command makes one attempt, and loses what is written during it."
              : "If the cluster writes meanwhile, the command makes up to %d attempts, in about %s. The last one loses what is written during it."
                  .formatted(schedule.attempts(), PlanRenderer.duration(schedule.longestLength())));
    }
    Map<String, Long> expiring = schedule.expiries().renewableWithin(schedule.expectedLength());
    if (!expiring.isEmpty()) {
      lines.add(renewals(expiring));
    }
    if (!schedule.expiries().isComplete()) {
      lines.add("Warning: The command can't read all leases, so more of them may run out.");
    }
    if (schedule.isBusy() && !schedule.canCount()) {
      lines.add(
          "Warning: Tokens or leases expire soon, which can disturb the pause. " + why(schedule));
    }
    if (schedule.meetsRotation()) {
      lines.add(
          "Warning: Static roles rotate so often that the pause may meet a rotation. "
              + (schedule.mayLoseWrites()
                  ? "If the last attempt does, Vault keeps a dead password until you rotate that role."
                  : "That attempt then fails. If all fail, increase rotation_period for a while."));
    }
    return lines;
  }

  static String refusal(PauseSchedule schedule) {
    return "Tokens or leases expire so often that no pause fits between them. %s Nothing was changed. To go on although writes during the pause are lost, add --allow-lost-writes."
        .formatted(why(schedule));
  }

  private static String renewals(Map<String, Long> byRole) {
    return "Tokens and leases that may expire because they can't be renewed meanwhile: %d"
            .formatted(byRole.values().stream().mapToLong(Long::longValue).sum())
        + byRole.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(NAMED)
            .map(role -> "\n  %d of %s".formatted(role.getValue(), Printable.line(role.getKey())))
            .collect(Collectors.joining())
        + (byRole.size() > NAMED ? "\n  and those of other roles" : "");
  }

  private static String why(PauseSchedule schedule) {
    return "The command can't tell expiries from other writes, because "
        + schedule
            .countersProblem()
            .map(problem ->
                switch (problem) {
                  case UNREADABLE ->
                      "it can't read the active node's sys/metrics. Give your token the capability 'read' on that path, and use a listener that serves it.";
                  case NO_PROBE ->
                      "it can't test the counters in sys/metrics. Give your token the capabilities 'create', 'update' and 'delete' on cubbyhole/vault-snapshot.";
                  case INCOMPLETE ->
                      "sys/metrics doesn't show its own requests. In the servers' telemetry block, let vault.route, vault.token, vault.expire and vault.database pass prefix_filter.";
                })
            .orElseGet(() ->
                "the snapshot doesn't say when %s rotates next. Upgrade Vault, and let that role rotate once."
                    .formatted(Printable.line(schedule.unknownRotations().getFirst())));
  }
}
