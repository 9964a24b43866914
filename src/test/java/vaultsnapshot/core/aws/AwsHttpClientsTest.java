package vaultsnapshot.core.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import vaultsnapshot.support.servers.proxies.ConnectProxy;

final class AwsHttpClientsTest {
  private static final URI S3 = URI.create("https://s3.company.invalid");

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".company.invalid",
        "company.invalid",
        "*.company.invalid",
        "s3.company.invalid:443",
        "s3.company.invalid"
      })
  void noProxyExcludesHosts(String noProxy) {
    // This name has no address, so a direct connection fails.
    assertThatThrownBy(() -> statusWith("HTTPS_PROXY", noProxy))
        .isInstanceOf(UnknownHostException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTPS_PROXY", "HTTP_PROXY"})
  void otherHostsUseTheProxy(String variable) throws IOException {
    assertThat(statusWith(variable, "other.invalid")).as("the proxy's answer").isEqualTo(403);
  }

  @Test
  void localAddressesNeedNoProxy() {
    assertThatThrownBy(
            () -> status(Map.of("HTTPS_PROXY", "proxy.invalid:1"), "https://127.0.0.1:1"))
        .hasMessageContaining("127.0.0.1:1");
  }

  private static int statusWith(String variable, String noProxy) throws IOException {
    try (ConnectProxy proxy = new ConnectProxy(URI.create("https://vault.invalid:8200"), S3)) {
      return status(Map.of(variable, proxy.variable(), "NO_PROXY", noProxy), S3.toString());
    }
  }

  private static int status(Map<String, String> variables, String address) throws IOException {
    SdkHttpRequest request =
        SdkHttpRequest.builder().method(SdkHttpMethod.GET).uri(URI.create(address)).build();
    try (SdkHttpClient client = AwsHttpClients.builder(variables).build()) {
      return client
          .prepareRequest(HttpExecuteRequest.builder().request(request).build())
          .call()
          .httpResponse()
          .statusCode();
    }
  }
}
