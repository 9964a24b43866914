package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.Environment;

final class HeaderVariablesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Authorization: canary | isn't a JSON object",
        "{\"Bearer canary\":\"a\"} | has an invalid header name",
        "{\"x-vault-namespace\":\"canary\"} | has a reserved header",
        "{\"Content-Length\":\"canary\"} | has a reserved header",
        "{\"A\":\"canary\\r\\nB: c\"} | has an invalid value",
        "{\"A\":[\"canary\"]} | has an invalid value",
        "{\"A\":null} | has an invalid value"
      })
  void problemNamesTheVariableAndNoValue(String headers, String problem) {
    Environment environment =
        VaultVariables.withBaoVariables(Map.of("BAO_ADDR", "https://a", "BAO_HEADERS", headers));
    VaultVariables.readSettings(environment);
    assertThat(environment.problems().messages())
        .singleElement()
        .asString()
        .startsWith("BAO_HEADERS " + problem)
        .doesNotContain("canary");
  }
}
