package vaultsnapshot.recovery.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.cluster.RestoreWarningTexts;
import vaultsnapshot.core.archive.SnapshotMeta;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.restore.check.TargetCheck;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.MountTableSize;
import vaultsnapshot.recovery.snapshot.seal.SealServices;
import vaultsnapshot.support.fakes.NoAws;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** The checks of a target whose version no real server of the tests has. */
final class VersionChecksTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);

  @Test
  void testedVersionsGiveNoWarning() throws Exception {
    assertThat(check(openBao("2.7.9"), "2.7.9", openBao("2.7.2"))).isEmpty();
  }

  @Test
  void newerServerGivesOneWarning() throws Exception {
    assertThat(check(vault("2.2.0"), "2.2.0", vault("2.1.0")))
        .singleElement()
        .asString()
        .contains("This cluster runs Vault 2.2.0", "only up to Vault 2.0.", "'restore --copy'");
  }

  @Test
  void newerSnapshotGivesAWarning() throws Exception {
    assertThat(check(openBao("2.7.2"), "2.7.2", vault("2.1.0")))
        .singleElement()
        .asString()
        .contains("The snapshot comes from Vault 2.1.0", "on a test cluster first");
  }

  @Test
  void vaultWithoutAHistoryOfVersionsIsNoRollback() throws Exception {
    CraftedSnapshot old = CraftedSnapshot.ofVault().without("core/versions/");

    assertThatThrownBy(() -> check(old.origin().highestVersionRun(), "1.8.12", vault("1.15.3")))
        .hasMessageContaining(
            "the cluster runs Vault 1.8.12, which is older. Upgrade the cluster first");
  }

  @Test
  void rollbackOnlyWarns() throws Exception {
    assertThat(check(vault("1.15.3"), "1.8.12", vault("1.15.3")))
        .singleElement()
        .asString()
        .contains("runs the older Vault 1.8.12");
  }

  @Test
  void unchangedSnapshotIsRefusedOnlyForAReportedVersion() throws Exception {
    assertThatThrownBy(() -> checkUnchanged(Optional.of("1.15.3")))
        .hasMessageContaining("Upgrade the cluster first");
    assertThat(checkUnchanged(Optional.empty()))
        .singleElement()
        .isInstanceOf(TargetWarning.Downgrade.class);
  }

  /** Returns the warnings of Vault 1.14 for an unchanged snapshot with data of Vault 1.15. */
  private List<TargetWarning> checkUnchanged(Optional<String> reportedVersion) throws Exception {
    TargetCluster target = target(vault("1.14.0"), "1.14.0");
    SnapshotMeta meta = new SnapshotMeta(1, "", 1, 1, 1, Set.of());
    ClusterComparison comparison =
        new ClusterComparison(
            target,
            Optional.empty(),
            reportedVersion,
            meta,
            CraftedSnapshot.ofVault().origin(),
            /* forcesNewCluster= */ false,
            Optional.empty());
    IncomingSnapshot incoming =
        new IncomingSnapshot.SameSeal(
            comparison,
            () -> MountTableSize.afterAdding(OpenableSnapshots.openBao(), List.of()),
            new SealServices(NoAws.sealCredentials(), _ -> {}),
            /* isTargetSealProven= */ true);
    return TargetCheck.runAll(cluster.session(), target, incoming);
  }

  private TargetCluster target(ServerVersion newest, String running) throws Exception {
    TargetCluster simulated = cluster.target();
    return new TargetCluster(
        new ActiveNode(simulated.advertisedAddress(), "id", running, 0, "shamir", 1, 1),
        simulated.advertisedAddress(),
        Map.of(),
        Set.of(),
        simulated.hostNames(),
        simulated.contents(),
        simulated.seal(),
        simulated.keyFingerprints(),
        newest,
        Set.of(),
        Map.of(),
        simulated.plugins());
  }

  /** Returns the warnings for a rewritten snapshot. */
  private List<String> check(ServerVersion newest, String running, ServerVersion snapshot)
      throws Exception {
    TargetCluster target = target(newest, running);
    UnsealedSnapshot fresh = OpenableSnapshots.openBao();
    IncomingSnapshot incoming =
        new IncomingSnapshot.Rewritten(
            snapshot, MountTableSize.afterAdding(fresh, List.of()), fresh);
    return TargetCheck.runAll(cluster.session(), target, incoming).stream()
        .map(RestoreWarningTexts::riskAndAdvice)
        .toList();
  }

  private static ServerVersion vault(String number) {
    return new ServerVersion(false, Optional.empty()).withNumber(number);
  }

  private static ServerVersion openBao(String number) {
    return new ServerVersion(true, Optional.empty()).withNumber(number);
  }
}
