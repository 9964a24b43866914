package vaultsnapshot.cli.restore;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.restore.TargetWarning;
import vaultsnapshot.recovery.snapshot.ServerVersion;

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

  private static String advice(TargetWarning warning) {
    return switch (warning) {
      case TargetWarning.NewerSnapshot _ ->
          "Upgrade the cluster first. To roll back an upgrade, use a snapshot from before it.";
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
