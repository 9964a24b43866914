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
              ? "Some writes may get through despite the downtime. Because you passed --allow-lost-writes, the CLI won't retry the recovery, and those writes will be lost."
              : "If a write gets through despite the downtime, the CLI retries the recovery to avoid losing it (up to %d attempts, about %s of downtime in total). Because you passed --allow-lost-writes, any writes during the last attempt will be lost."
                  .formatted(schedule.attempts(), PlanRenderer.duration(schedule.longestLength())));
    }
    Map<String, Long> expiring = schedule.expiries().renewableWithin(schedule.expectedLength());
    if (!expiring.isEmpty()) {
      lines.add(renewals(expiring));
    }
    if (!schedule.expiries().isComplete()) {
      lines.add(
          "Warning: More leases may expire during the downtime than this plan shows, because the CLI couldn't read all leases.");
    }
    if (schedule.isBusy() && !schedule.canCount()) {
      lines.add(expirations(schedule));
    }
    if (schedule.meetsRotation()) {
      lines.add(
          "Warning: Static roles rotate so often that a rotation may happen during the downtime. "
              + (schedule.mayLoseWrites()
                  ? "If one does, the recovery may overwrite the new password in Vault. Vault then returns the old, invalid password until you rotate that role."
                  : "If one does, the CLI retries the recovery. If all attempts fail, temporarily increase the roles' rotation_period."));
    }
    return lines;
  }

  private static String expirations(PauseSchedule schedule) {
    String effect;
    if (!schedule.isHopeless()) {
      effect = ", which may make the downtime longer. You can continue anyway. Optional fix: ";
    } else if (schedule.mayLoseWrites()) {
      effect =
          ", so the result may report lost writes even if none were lost. You can continue anyway. Optional fix: ";
    } else {
      effect =
          ", and the CLI needs more information from Vault to recover safely while they do. Before you can apply this plan, ";
    }
    return "Warning: Tokens or leases expire soon" + effect + remedy(schedule);
  }

  static String refusal(PauseSchedule schedule) {
    return "The recovery didn't start, because the CLI can't check that no client write would be lost. Nothing was changed.\nTo enable that check on a cluster where tokens or leases expire frequently, %s\nOr add --allow-lost-writes to continue anyway, and lose any write that gets through during the downtime."
        .formatted(remedy(schedule));
  }

  private static String renewals(Map<String, Long> byRole) {
    return "Tokens and leases that may expire because they can't be renewed during the downtime: %d"
            .formatted(byRole.values().stream().mapToLong(Long::longValue).sum())
        + byRole.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(NAMED)
            .map(role ->
                "\n  %d issued by %s".formatted(role.getValue(), Printable.line(role.getKey())))
            .collect(Collectors.joining())
        + (byRole.size() > NAMED ? "\n  and more, issued by other roles" : "");
  }

  private static String remedy(PauseSchedule schedule) {
    return schedule
        .countersProblem()
        .map(problem ->
            switch (problem) {
              case UNREADABLE ->
                  "give your token the capability 'read' on sys/metrics, and check that no proxy or listener setting blocks that path on the active node. If the node has only just become active, retry in 30 seconds.";
              case NO_PROBE ->
                  "give your token the capabilities 'create', 'update' and 'delete' on cubbyhole/vault-snapshot, where the CLI makes a test write.";
              case INCOMPLETE ->
                  "let the CLI monitor expirations by allowing the metrics vault.route, vault.token, vault.expire and vault.database in the servers' telemetry prefix_filter.";
            })
        .orElseGet(() ->
            "upgrade Vault and let the static role %s rotate once, so that the CLI can read its next rotation time."
                .formatted(Printable.line(schedule.unknownRotations().getFirst())));
  }
}
