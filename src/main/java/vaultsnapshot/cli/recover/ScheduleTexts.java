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
              ? "You passed --allow-lost-writes: if Vault writes anything during the downtime, the recovery will overwrite it."
              : "If Vault writes anything during the downtime, the recovery starts over to preserve that write. It makes up to %d attempts, for about %s of downtime in total. Because of --allow-lost-writes, the last attempt goes ahead even if it overwrites such a write."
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
      effect =
          ", which may make the downtime longer. You can continue anyway. To avoid the delay, ";
    } else if (schedule.mayLoseWrites()) {
      effect =
          ". The CLI can't tell these expirations from client writes, so it may falsely report lost writes. You can continue anyway. For an accurate report, ";
    } else {
      effect =
          ". The CLI can't tell these expirations from client writes, which it must not overwrite, so it won't apply this plan. To fix this, ";
    }
    return "Warning: Tokens or leases expire soon" + effect + remedy(schedule);
  }

  static String refusal(PauseSchedule schedule) {
    return """
    The recovery didn't start, because it could overwrite a concurrent client write. Nothing was changed. Tokens or leases expire constantly on this cluster, and the CLI can't tell those expirations from client writes.
    - To fix this, %s
    - To accept the risk instead, add --allow-lost-writes.\
    """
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
                  "allow the metrics vault.route, vault.token, vault.expire and vault.database in each server's telemetry prefix_filter.";
            })
        .orElseGet(() ->
            "upgrade Vault and let the static role %s rotate once, so that the CLI can read its next rotation time."
                .formatted(Printable.line(schedule.unknownRotations().getFirst())));
  }
}
