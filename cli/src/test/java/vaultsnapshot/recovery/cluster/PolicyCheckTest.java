package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.recovery.cluster.FakeSessions.connect;
import static vaultsnapshot.recovery.cluster.FakeSessions.data;
import static vaultsnapshot.recovery.cluster.FakeSessions.session;

import org.junit.jupiter.api.Test;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.support.fakes.FakeVault;

final class PolicyCheckTest {
  @Test
  void gatewaysErrorSaysNothingAboutAPolicy() throws Exception {
    try (FakeVault node = FakeVault.startWithoutTls().asLeader();
        VaultClient client = connect(node.address())) {
      node.answer("/v1/sys/policies/acl/?list=true", data("{'keys':['broken','fine']}"))
          .answer("/v1/sys/policies/acl/broken", FakeVault.error(400, "failed to parse policy"))
          .answer("/v1/sys/policies/acl/fine", FakeVault.error(504, "upstream timed out"));

      PolicyCheck check = PolicyCheck.checkAll(session(client, node), /* isOpenBao= */ false);

      assertThat(check.errorsByPolicy()).containsOnlyKeys("sys/policies/acl/broken");
      assertThat(check.isComplete()).isFalse();
    }
  }
}
