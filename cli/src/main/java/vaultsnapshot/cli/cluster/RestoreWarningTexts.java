package vaultsnapshot.cli.cluster;

import static vaultsnapshot.cli.terminal.LabeledRows.row;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.origin.TestedVersions;

/** The messages for the warnings of the pre-restore checks, and of a rewritten snapshot. */
public final class RestoreWarningTexts {
  private RestoreWarningTexts() {}

  public static String riskAndAdvice(TargetWarning warning) {
    return describeRisk(warning) + "\n" + adviceOrExplanation(warning);
  }

  /** Describes the risk in one line, for the plan and the result. */
  public static String describeRisk(TargetWarning warning) {
    return switch (warning) {
      case TargetWarning.Downgrade(ServerVersion snapshot, ServerVersion server) ->
          TerminalText.escapeLine(
              "The snapshot contains data written by %s, but this cluster runs the older %s. An older version can misread or corrupt newer data."
                  .formatted(snapshot, server));
      case TargetWarning.MixedVersions(List<ServerVersion> versions) ->
          TerminalText.escapeLine(
              "The nodes run different versions %s, so a restart can make an upgraded node active. After it has migrated the data, a rollback needs a snapshot."
                  .formatted(
                      versions.stream()
                          .map(ServerVersion::toString)
                          .sorted()
                          .collect(Collectors.joining(", ", "(", ")"))));
      case TargetWarning.UntestedServer(ServerVersion server) ->
          untestedVersionWarning("This cluster runs", server);
      case TargetWarning.UntestedSnapshot(ServerVersion snapshot) ->
          untestedVersionWarning("The snapshot comes from", snapshot);
      case TargetWarning.LargeMountTable(int bytes, Optional<Long> limit) ->
          "The snapshot's mount table (%,d bytes) may be too large for this cluster, because Vault limits a storage entry to %s. After the restore, the cluster could fail to start, or refuse new mounts."
              .formatted(bytes, limit.map("%,d bytes"::formatted).orElse("1 MiB by default"));
      case TargetWarning.OldSealKey(String keyId, String _) ->
          "This snapshot needs an old version of the seal's key (%s). If that version is disabled, the cluster will stay sealed after its next restart."
              .formatted(TerminalText.escapeLine(keyId));
      case TargetWarning.SlowUpload(long bytes, Duration time, Optional<Duration> timeout) ->
          "The upload may time out: sending the snapshot (%s) from this machine takes about %d s, and the listener's http_read_timeout is %s. After a timeout, the cluster keeps its current data."
              .formatted(
                  Amounts.formatSize(bytes),
                  time.plusMillis(500).toSeconds(),
                  timeout.map(limit -> limit.toSeconds() + " s").orElse("30 s by default"));
      case TargetWarning.UnmeasuredUpload(long bytes) ->
          "The upload speed to the cluster couldn't be measured. Sending the snapshot (%s) fails if it takes longer than the listener's http_read_timeout, which is 30 s by default."
              .formatted(Amounts.formatSize(bytes));
      case TargetWarning.RecoveryKeysDiffer _ ->
          "If the recovery keys were replaced after this snapshot, the restore makes the retired ones valid again, and the current ones stop working.";
      case TargetWarning.LostAuditDevices(List<String> devices) ->
          "These audit devices aren't in the snapshot, so they stop logging until you enable them again: "
              + String.join(", ", devices);
      case TargetWarning.SharedKeyring _ ->
          "Until this restore, this cluster had the source's encryption keys. Its disks and its earlier snapshots can still reveal them.";
      case TargetWarning.SharedSealKey _ ->
          "This cluster and the source have the same seal key, so whoever controls the copy can decrypt and forge the source's snapshots.";
      case TargetWarning.ReusedSealKey _ ->
          "This cluster has the snapshot's seal key, so whoever can use that key can decrypt and forge this cluster's snapshots too.";
      case TargetWarning.SharedRootToken _ ->
          "Your token is also a root token of the source cluster, and whoever controls the copy can read it. Revoke it in both clusters.";
      case TargetWarning.NoRootToken _ ->
          "The copy has no root token, because this cluster has none of its own.";
      case TargetWarning.NonVotersDiffer(List<String> nodeIds) ->
          "The snapshot and this cluster have different non-voters, so these nodes may gain or lose voter status: %s. After the restore, check 'bao operator raft list-peers', and fix their status with 'demote' or 'promote'."
              .formatted(TerminalText.escapeLine(String.join(", ", nodeIds)));
    };
  }

  /** Returns the rows that list what won't work as it did in the source cluster. */
  public static String formatRewriteReport(RewriteReport report, ListLimit listLimit) {
    return row("Security", report.widenedAccess(), listLimit)
        + row("Skipped", report.skipped(), listLimit)
        + row("To do", report.manualSteps(), listLimit);
  }

  private static String untestedVersionWarning(String subject, ServerVersion version) {
    return TerminalText.escapeLine(
        "%s %s, but this release of the CLI was tested only up to %s. Newer servers may use a different storage format."
            .formatted(subject, version, TestedVersions.newestFor(version)));
  }

  private static String adviceOrExplanation(TargetWarning warning) {
    return switch (warning) {
      case TargetWarning.Downgrade _ ->
          "Upgrade the cluster first. To roll back an upgrade, use a snapshot taken before that upgrade.";
      case TargetWarning.MixedVersions _ ->
          "First put all nodes on the version that you want to keep. To roll back, see docs/outage/upgrade-failed.md";
      case TargetWarning.UntestedServer _, TargetWarning.UntestedSnapshot _ ->
          "Check for a newer release of vault-snapshot. If there is none, try this command on a test cluster first. To copy your data to one, use 'restore --copy' (docs/reference/versions.md).";
      case TargetWarning.LargeMountTable table ->
          "Before you confirm, set max_entry_size = %d in the storage block of each node, and restart the nodes."
              .formatted(2L * table.bytes());
      case TargetWarning.OldSealKey oldSealKey ->
          "Make sure that this key version is enabled before you confirm. The CLI's attempt to decrypt with it failed: "
              + TerminalText.escapeLine(oldSealKey.decryptionError());
      case TargetWarning.SlowUpload _ ->
          "Run this command on a host near the cluster, or increase http_read_timeout and restart the nodes. A proxy that buffers uploads only avoids the timeout if it runs near the cluster.";
      case TargetWarning.UnmeasuredUpload _ ->
          "If your connection is slow, run this command on a host near the cluster.";
      case TargetWarning.RecoveryKeysDiffer _ ->
          "To keep the current ones, let the CLI use the seal's key: see docs/recover/keys.md#recovery-keys-after-a-restore";
      case TargetWarning.LostAuditDevices _ ->
          "Before you confirm, note their options, which 'audit list -detailed' shows.";
      case TargetWarning.SharedKeyring _ ->
          "If it is a copy from a release before 0.10, follow the first steps in CHANGELOG.md#upgrading-to-010";
      case TargetWarning.SharedSealKey _ ->
          "To prevent this, initialize the copy with a seal key of its own.";
      case TargetWarning.ReusedSealKey _ ->
          "If that key may be exposed, initialize this cluster again, with a new seal key.";
      case TargetWarning.SharedRootToken _ ->
          "To leave it out of the copy, run this command with a new token from 'token create -orphan'.";
      case TargetWarning.NoRootToken _ ->
          "Make sure that you can use one of the snapshot's auth methods, or generate a root token (docs/outage/root-token-lost.md).";
      case TargetWarning.NonVotersDiffer _ ->
          "If a node joined as a non-voter after the snapshot was taken, the restore makes it"
              + " a voter, so it will count toward quorum.";
    };
  }
}
