package vaultsnapshot.cli.restore;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.restore.TargetWarning;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.TestedVersions;

/** The texts for what the checks of a target have found. */
public final class WarningTexts {
  private WarningTexts() {}

  /** Returns the risk, and on a second line what to do before the restore. */
  public static String inPlan(TargetWarning warning) {
    return risk(warning) + "\n" + advice(warning);
  }

  /** Returns one line that is still true after the restore. */
  static String risk(TargetWarning warning) {
    return switch (warning) {
      case TargetWarning.NewerSnapshot(ServerVersion snapshot, ServerVersion server) ->
          Printable.line(
              "The snapshot has data of %s, but this cluster runs the older %s. An older version can misread or damage newer data."
                  .formatted(snapshot, server));
      case TargetWarning.UntestedServer(ServerVersion server) ->
          untested("This cluster runs", server);
      case TargetWarning.UntestedSnapshot(ServerVersion snapshot) ->
          untested("The snapshot comes from", snapshot);
      case TargetWarning.LargeMountTable(int bytes, Optional<Long> limit) ->
          "The list of engines or login methods has %,d bytes, and Vault stores at most %s in one entry. If Vault can't write the list, no node becomes active, or no engine can be added."
              .formatted(bytes, limit.map("%,d"::formatted).orElse("1 MiB by default"));
      case TargetWarning.OldKeyVersion(String keyId, String _) ->
          "This snapshot needs an old version of the seal's key (%s). If that version is disabled, the cluster stays sealed after its next restart."
              .formatted(Printable.line(keyId));
      case TargetWarning.OtherNonVoters(List<String> nodeIds) ->
          "The snapshot has other non-voters than this cluster, so these nodes can gain or lose their vote: %s. Afterwards, check 'bao operator raft list-peers', and correct it with 'demote' or 'promote'."
              .formatted(Printable.line(String.join(", ", nodeIds)));
    };
  }

  private static String untested(String subject, ServerVersion version) {
    return Printable.line(
        "%s %s, but this release of vault-snapshot was tested only up to %s. A newer server can store its data in another way."
            .formatted(subject, version, TestedVersions.newestFor(version)));
  }

  private static String advice(TargetWarning warning) {
    return switch (warning) {
      case TargetWarning.NewerSnapshot _ ->
          "Upgrade the cluster first. To roll back an upgrade, use a snapshot from before it.";
      case TargetWarning.UntestedServer _, TargetWarning.UntestedSnapshot _ ->
          "Look for a newer release, or rehearse first: copy this cluster into a test cluster with 'restore --copy', and run this command there (docs/versions.md).";
      case TargetWarning.LargeMountTable table ->
          "Before you confirm, set max_entry_size = %d in the storage block of each node, and restart the nodes."
              .formatted(2L * table.bytes());
      case TargetWarning.OldKeyVersion old ->
          "Make sure that it is enabled before you confirm. The command couldn't check it: "
              + Printable.line(old.reason());
      case TargetWarning.OtherNonVoters _ ->
          "A node that was joined as a non-voter after the snapshot becomes a voter, and then counts for the quorum.";
    };
  }
}
