package vaultsnapshot.cli.recover;

import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.write.pause.Activity;

/** The texts for what a cluster has done during a pause. */
final class ActivityTexts {
  private ActivityTexts() {}

  /** Says why an attempt has failed. */
  static String disturbance(Activity activity) {
    return "Pausing client requests didn't stop all activity in Vault:" + list(activity);
  }

  /** Says what the restore has taken back. */
  static List<String> takenBack(Activity activity) {
    List<String> lines = new ArrayList<>();
    if (!activity.isQuiet()) {
      lines.add("These writes during the downtime may be lost:" + list(activity));
    }
    if (!activity.revoking().isEmpty()) {
      lines.add(
          "Vault will revoke some leases of %s a second time: they expired during the downtime, and the recovery put them back in Vault's storage. If a role's revocation_statements fail because the user is already gone, remove the lease with 'lease revoke -force -prefix'."
              .formatted(Printable.line(String.join(", ", activity.revoking()))));
    }
    return lines;
  }

  private static String list(Activity activity) {
    List<String> items = new ArrayList<>(activity.writes());
    activity.requests().forEach(request -> items.add(request + " (still running)"));
    if (activity.unknownWrites() != 0) {
      items.add(
          Amounts.count(activity.unknownWrites(), "write")
              + " of unknown origin (the Raft index advanced), caused by clients or by expiring tokens or leases");
    }
    return String.join("", items.stream().map(item -> "\n  " + Printable.line(item)).toList());
  }
}
