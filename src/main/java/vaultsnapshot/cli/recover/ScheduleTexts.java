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
              ? "Any write that Vault still accepts during the downtime will be lost. Because you passed --allow-lost-writes, the CLI won't retry to keep it."
              : "If Vault writes data during the downtime, the CLI starts over to keep that data. It makes up to %d attempts, taking about %s in total. Because you passed --allow-lost-writes, any writes during the last attempt will be lost."
                  .formatted(schedule.attempts(), PlanRenderer.duration(schedule.longestLength())));
    }
    Map<String, Long> expiring = schedule.expiries().renewableWithin(schedule.expectedLength());
    if (!expiring.isEmpty()) {
      lines.add(renewals(expiring));
    }
    if (!schedule.expiries().isComplete()) {
      lines.add(
          "Warning: Some leases in the snapshot are unreadable, so more leases than expected may expire during the downtime.");
    }
    if (schedule.isBusy() && !schedule.canCount()) {
      lines.add(
          "Warning: Tokens or leases expire soon. If one expires during the downtime, "
              + (schedule.attempts() == 1
                  ? "the CLI may report it as a lost write. "
                  : "the CLI may have to start over, which extends the downtime. ")
              + why(schedule));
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

  static String refusal(PauseSchedule schedule) {
    return "The recovery didn't start, because it could overwrite a client's write. Nothing was changed.\nTokens or leases expire so often that some would expire during the downtime, and each expiration writes to storage. %s\nTo continue anyway, and lose any writes made during the downtime, add --allow-lost-writes."
        .formatted(why(schedule));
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

  private static String why(PauseSchedule schedule) {
    return "The CLI can't distinguish expirations from client writes, because "
        + schedule
            .countersProblem()
            .map(problem ->
                switch (problem) {
                  case UNREADABLE ->
                      "it can't read the active node's sys/metrics. Give your token the capability 'read' on that path, and check that no proxy or listener setting blocks the path. If the node has only just become active, retry in 30 seconds.";
                  case NO_PROBE ->
                      "it can't make the test write that checks the counters in sys/metrics. Give your token the capabilities 'create', 'update' and 'delete' on cubbyhole/vault-snapshot.";
                  case INCOMPLETE ->
                      "sys/metrics lacks the required counters. In the servers' telemetry stanza, allow vault.route, vault.token, vault.expire and vault.database in prefix_filter.";
                })
            .orElseGet(() ->
                "a password rotation also writes to storage, and the snapshot doesn't say when %s rotates next. Upgrade Vault, and let that role rotate once."
                    .formatted(Printable.line(schedule.unknownRotations().getFirst())));
  }
}
