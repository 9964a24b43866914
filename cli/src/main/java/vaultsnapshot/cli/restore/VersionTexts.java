package vaultsnapshot.cli.restore;

import java.util.Optional;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.check.ClusterComparison.SourceRelation;
import vaultsnapshot.recovery.restore.check.RestorePurpose;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/** The messages of {@code restore} about a snapshot from another version than the server's. */
final class VersionTexts {
  private VersionTexts() {}

  /**
   * Returns an empty string unless the cluster was upgraded after the snapshot. The server then
   * upgrades the restored data again.
   */
  static String upgradeLine(RestorePlan plan) {
    ServerVersion snapshotVersion = plan.payload().incomingSnapshot().version();
    // An upgrade often replaces all nodes, so OTHER_NODES counts as the same cluster.
    boolean isSameCluster =
        plan.comparison().sourceRelation() != SourceRelation.OTHER_CLUSTER
            && plan.purpose() != RestorePurpose.TEST_COPY;
    if (!isSameCluster || !snapshotVersion.isOlderThan(plan.target().version())) {
      return "";
    }
    return TerminalText.escapeLine(
        "This doesn't roll back the upgrade from %s: see docs/outage/upgrade-failed.md"
            .formatted(snapshotVersion));
  }

  /** Returns the remedy for an older server that can't start with the restored data. */
  static Optional<String> noActiveNodeAdvice(RestorePlan plan) {
    for (TargetWarning warning : plan.warnings()) {
      if (warning instanceof TargetWarning.Downgrade versionWarning) {
        return Optional.of(
            TerminalText.escapeLine(
                "If no node becomes active, install %s on every node, because %s may be unable to use the snapshot's newer data. Then restart and unseal the nodes."
                    .formatted(versionWarning.snapshotVersion(), versionWarning.serverVersion())));
      }
    }
    return Optional.empty();
  }
}
