package vaultsnapshot.cli.pause;

import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.pause.ClusterActivity;

/** The messages about writes and requests that the cluster processed during a pause. */
final class PauseActivityTexts {
  private PauseActivityTexts() {}

  static String abortedAttemptMessage(ClusterActivity activity) {
    return "Vault may have changed data although clients were blocked:" + formatList(activity);
  }

  /** The pause's restore may have reverted concurrent writes and lease revocations. */
  static List<String> overwrittenWriteWarnings(ClusterActivity activity) {
    List<String> lines = new ArrayList<>();
    if (!activity.isQuiet()) {
      lines.add(
          "The recovery may have overwritten these concurrent writes:" + formatList(activity));
    }
    if (!activity.enginesWithExpiries().isEmpty()) {
      lines.add(
          "Some leases of %s expired during the recovery, so Vault will try to revoke them a second time. This is usually harmless. If a revocation fails because the database user is already gone, remove the lease with 'vault lease revoke -force -prefix LEASE_ID'."
              .formatted(
                  TerminalText.escapeLine(String.join(", ", activity.enginesWithExpiries()))));
    }
    return lines;
  }

  private static String formatList(ClusterActivity activity) {
    List<String> items = new ArrayList<>(activity.writeDescriptions());
    activity.inFlightRequests().forEach(request -> items.add(request + " (still running)"));
    if (activity.unexplainedWrites() != 0) {
      items.add(
          Amounts.pluralize(activity.unexplainedWrites(), "write")
              + " to Vault's storage, by a client or by an expiring token or lease");
    }
    return String.join(
        "", items.stream().map(item -> "\n  " + TerminalText.escapeLine(item)).toList());
  }
}
