package vaultsnapshot.cli.pause;

import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.pause.PauseActivity;

/** The messages about writes and requests that the cluster processed during a pause. */
final class PauseActivityTexts {
  private PauseActivityTexts() {}

  static String abortedAttemptMessage(PauseActivity activity) {
    return "Vault may have changed data although clients were blocked:"
        + formatActivityList(activity);
  }

  /** The pause's restore may have reverted concurrent writes and lease revocations. */
  static List<String> overwrittenWriteWarnings(PauseActivity activity) {
    List<String> lines = new ArrayList<>();
    if (!activity.isQuiet()) {
      lines.add(
          "The recovery may have overwritten these concurrent writes:"
              + formatActivityList(activity));
    }
    if (!activity.enginesWithExpiries().isEmpty()) {
      lines.add(
          "Some leases of %s expired during the recovery, so Vault will try to revoke them a second time. This is usually harmless. If a revocation fails because the database user is already gone, remove the lease with 'vault lease revoke -force -prefix LEASE_ID'."
              .formatted(Printable.escapeLine(String.join(", ", activity.enginesWithExpiries()))));
    }
    return lines;
  }

  private static String formatActivityList(PauseActivity activity) {
    List<String> items = new ArrayList<>(activity.writeDescriptions());
    activity.inFlightRequests().forEach(request -> items.add(request + " (still running)"));
    if (activity.unknownWriteCount() != 0) {
      items.add(
          Amounts.count(activity.unknownWriteCount(), "write")
              + " to Vault's storage, by a client or by an expiring token or lease");
    }
    return String.join(
        "", items.stream().map(item -> "\n  " + Printable.escapeLine(item)).toList());
  }
}
