package vaultsnapshot.stack.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NetworkKindTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, PRIVATE",
    "172.31.0.1, PRIVATE",
    "100.127.0.1, PRIVATE",
    "100.128.0.1, PUBLIC",
    "203.0.113.1, PUBLIC",
    "127.0.0.1, THIS_MACHINE",
    "[::1], THIS_MACHINE",
    "[2001:db8::1], ONLY_IPV6"
  })
  void addressShowsItsNetwork(String host, NetworkKind network) {
    assertThat(NetworkKind.of(URI.create("https://" + host + ":8200"))).isEqualTo(network);
  }
}
