package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;

final class WebPageTest {
  @AutoClose private final FakeVault node = FakeVault.start();

  @AutoClose private final TestVaultClient client = TestVaultClient.of(node.address());

  /** Programs without the web page answer 200 too. */
  @Test
  void explanationIsNotTheWebPage() throws Exception {
    assertThat(hasWebPage("<html><title>OpenBao</title>")).isTrue();
    assertThat(hasWebPage("<h1>Vault UI is not available in this binary.</h1>")).isFalse();
  }

  private boolean hasWebPage(String page) throws Exception {
    node.answer("/ui/", LoopbackServer.text(200, page));
    return NodeApi.of(client.client()).hasWebUi(node.address());
  }
}
