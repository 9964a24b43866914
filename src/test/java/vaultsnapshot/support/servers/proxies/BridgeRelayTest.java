package vaultsnapshot.support.servers.proxies;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BridgeRelayTest {
  @ParameterizedTest
  @CsvSource({"172.17.0.0/16 172.17.0.1, 172.17.0.1", "172.17.0.0/16, 172.17.0.1"})
  void gatewayIsReportedOrFirstAddress(String network, String gateway) {
    assertThat(BridgeRelay.gateway(network).getHostAddress()).isEqualTo(gateway);
  }
}
