package vaultsnapshot.cli.pause;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.pause.PauseSchedule;

/** Warnings about a pause's timing. "Counters" (sys/metrics) tell expiries from client writes. */
final class PauseScheduleTexts {
  private static final int MAX_LISTED_ROLES = 5;

  private PauseScheduleTexts() {}

  static List<String> planWarnings(PauseSchedule schedule) {
    List<String> lines = new ArrayList<>();
    if (schedule.network().uploadTime().isEmpty()) {
      lines.add("Uploading the snapshot adds to this downtime: the estimate doesn't include it.");
    }

    if (schedule.mayLoseWrites()) {
      lines.add(
          schedule.maxAttempts() == 1
              ? "You passed --allow-lost-writes: if Vault writes anything during the downtime, the recovery will overwrite it."
              : "You passed --allow-lost-writes, so writes during the downtime may be lost. The CLI first tries to avoid that, with up to %d attempts and about %s of downtime in total."
                  .formatted(
                      schedule.maxAttempts(),
                      PlanRenderer.formatDuration(schedule.longestDowntime())));
    }
    Map<String, Long> expiring =
        schedule.expiries().countRenewableWithin(schedule.expectedDowntime());
    // Always warn about renewals: Vault Agent can discard a token after a rejected renewal, even if
    // the token would outlast the pause.
    lines.add(
        "Renewals are refused too, so clients such as Vault Agent can lose short-lived tokens.");
    if (!expiring.isEmpty()) {
      lines.add(renewalWarning(expiring));
    }
    if (!schedule.expiries().wereAllReadable()) {
      lines.add(
          "Warning: More leases may expire during the downtime than this plan shows, because the CLI couldn't read all leases.");
    }
    if (schedule.expectsExpiries() && !schedule.areCountersUsable()) {
      lines.add(expirationWarning(schedule));
    }
    if (schedule.cannotAvoidRotation()) {
      lines.add(
          "Warning: This cluster's static roles rotate so often that a rotation may happen during the downtime. "
              + (schedule.mayLoseWrites()
                  ? "If one does, the recovery may overwrite the new password in Vault. Vault then returns the old, invalid password until you rotate that role."
                  : "If one does, the CLI retries the recovery. If all attempts fail, temporarily increase the roles' rotation_period."));
    }
    return lines;
  }

  private static String expirationWarning(PauseSchedule schedule) {
    String effect;
    if (!schedule.wouldAbortEveryAttempt()) {
      effect =
          ". The CLI would mistake that for a client write and start over, which may make the downtime longer. You can continue anyway.\nTo avoid the delay, ";
    } else if (schedule.mayLoseWrites()) {
      effect =
          ". The CLI may mistake those expirations for client writes, and report them as lost. You can continue anyway.\nFor an accurate report, ";
    } else {
      effect =
          ". This plan can't be applied yet: the CLI must confirm that clients have stopped writing, and it can't tell their writes from those expirations.\nTo fix this, ";
    }
    return "Warning: Tokens or leases may expire during the downtime"
        + effect
        + expirationRemedy(schedule);
  }

  static String refusalMessage(PauseSchedule schedule) {
    return """
    The recovery didn't start. Nothing was changed. The CLI must first confirm that clients have stopped writing. Tokens or leases expire constantly on this cluster, so it needs more information from Vault to tell client writes from expirations.
    - To provide that, %s
    - To skip the check and risk losing a write, add --allow-lost-writes.\
    """
        .formatted(expirationRemedy(schedule));
  }

  private static String renewalWarning(Map<String, Long> countByRole) {
    return "Tokens and leases that may expire because they can't be renewed during the downtime: %d"
            .formatted(countByRole.values().stream().mapToLong(Long::longValue).sum())
        + countByRole.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(MAX_LISTED_ROLES)
            .map(role ->
                "\n  %d issued by %s"
                    .formatted(role.getValue(), TerminalText.escapeLine(role.getKey())))
            .collect(Collectors.joining())
        + (countByRole.size() > MAX_LISTED_ROLES ? "\n  and more, issued by other roles" : "");
  }

  private static String expirationRemedy(PauseSchedule schedule) {
    return schedule
        .countersProblem()
        .map(problem ->
            switch (problem) {
              case UNREADABLE ->
                  "give your token the capability 'read' on sys/metrics, and check that no proxy or listener setting blocks that path on the active node. If the node has only just become active, retry in 30 seconds.";
              case TEST_WRITE_DENIED ->
                  "give your token the capabilities 'create', 'update' and 'delete' on cubbyhole/vault-snapshot, where the CLI makes a test write.";
              case INCOMPLETE ->
                  "allow the metrics vault.route, vault.token, vault.expire and vault.database in each server's telemetry prefix_filter.";
            })
        .orElseGet(() ->
            "upgrade Vault and let the static role %s rotate once, so that the CLI can read its next rotation time."
                .formatted(
                    TerminalText.escapeLine(schedule.pathsWithUnknownRotation().getFirst())));
  }
}
