package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.recovery.cluster.FakeSessions.connect;
import static vaultsnapshot.recovery.cluster.FakeSessions.data;
import static vaultsnapshot.recovery.cluster.FakeSessions.session;

import java.net.URI;
import java.util.Arrays;
import java.util.Map;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class TargetClusterTest {
  /** A cluster whose seal is down ends its snapshot early. A small one ends within core/. */
  @Test
  void freshSnapshotThatBreaksOffIsNoDamagedBackup() throws Exception {
    try (FakeVault node = FakeVault.startWithoutTls().asLeader();
        VaultClient client = connect(node.address())) {
      node.serveSnapshot(Arrays.copyOf(OpenableSnapshots.read("snapshot.snap"), 2000))
          .answer(
              "/v1/sys/storage/raft/configuration",
              FakeVault.json(
                  200,
                  "{'data':{'config':{'servers':[{'node_id':'a','address':'a:8201','leader':true,'voter':true}]}}}"
                      .replace('\'', '"')));
      VaultSession cluster = session(client, node);

      assertThatThrownBy(() -> TargetCluster.read(cluster))
          .isNotInstanceOf(DamagedArchiveException.class)
          .hasMessageContaining("This command needs a fresh snapshot")
          .hasMessageContaining("can use its KMS key");
    }
  }

  /** A restore unseals the standbys at these addresses. A real election can't be timed reliably. */
  @Test
  void waitsForAStandbyThatReportsLateAfterAnElection() throws Exception {
    String active = "{'api_address':'https://a:8200','cluster_address':'https://a:8201'}";
    String standby =
        "{'api_address':'https://b.example.com:8200','cluster_address':'https://b:8201'}";
    try (FakeVault node = FakeVault.startWithoutTls().asLeader();
        VaultClient client = connect(node.address())) {
      node.serveSnapshot(OpenableSnapshots.read("snapshot.snap"))
          .answer(
              "/v1/sys/storage/raft/configuration",
              data(
                  "{'config':{'servers':[{'node_id':'a','address':'a:8201','leader':true,'voter':true},{'node_id':'b','address':'b:8201','leader':false,'voter':true}]}}"))
          .answer("/v1/sys/ha-status", nodes(active), nodes(active), nodes(active, standby));

      assertThat(TargetCluster.read(session(client, node)).standbyAddresses())
          .isEqualTo(Map.of("b", URI.create("https://b.example.com:8200")));
    }
  }

  private static MockResponse nodes(String... nodes) {
    return data("{'nodes':[" + String.join(",", nodes) + "]}");
  }
}
