package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.fakes.FakeVault.HEALTH;
import static vaultsnapshot.support.fakes.FakeVault.LEADER;
import static vaultsnapshot.support.fakes.FakeVault.error;

import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RecordedResponses;

/** Searches for the active node among sealed ones. {@code NodeOutageIT} has the real nodes. */
final class NodeThatCannotServeTest {
  private static final MockResponse SEALED = error(503, "Vault is sealed");

  @AutoClose private final FakeVault balancer = FakeVault.startLeader();
  @AutoClose private final TestVaultClient client = TestVaultClient.of(balancer.address());

  @Test
  void sealedNodeInAListIsAskedOnce() throws Exception {
    try (FakeVault sealed = FakeVault.start().asSealed();
        TestVaultClient ofList = TestVaultClient.of(sealed.address(), balancer.address())) {
      assertThat(ofList.findActiveNode().address()).isEqualTo(balancer.address());
      assertThat(sealed.requests()).hasSize(1);
    }
  }

  @Test
  void sealedNodeDoesNotMakeAnElectionPermanent() {
    balancer.answer(
        HEALTH,
        RecordedResponses.answer("sealed-health"),
        RecordedResponses.answer("standby-health"));
    balancer.answer(LEADER, FakeVault.leader(false, "", 135, 135), SEALED);

    assertThatThrownBy(client::findActiveNode)
        .is(TEMPORARY)
        .hasMessageContaining("an election may be running");
  }
}
