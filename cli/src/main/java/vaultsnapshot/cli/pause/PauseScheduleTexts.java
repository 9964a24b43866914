package vaultsnapshot.cli.pause;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.pause.PauseSchedule;

/** Warnings about a pause's timing. */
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
          "You passed --allow-lost-writes, so the recovery goes on even if the CLI can't block every client request, or avoid a password rotation.");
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
    if (schedule.cannotAvoidRotation()) {
      lines.add(
          "Warning: This cluster's static roles rotate so often that a rotation may happen during the downtime. "
              + (schedule.mayLoseWrites()
                  ? "If one does, the recovery may overwrite the new password in Vault. Vault then returns the old, invalid password until you rotate that role."
                  : "If one does, the CLI retries the recovery. If all attempts fail, temporarily increase the roles' rotation_period."));
    }
    return lines;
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
}
