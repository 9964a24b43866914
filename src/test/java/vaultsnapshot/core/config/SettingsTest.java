package vaultsnapshot.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.errors.InputProblems;

final class SettingsTest {
  private final InputProblems problems = new InputProblems();

  @Test
  void settingsAreRead() {
    Settings settings =
        Settings.read(
            environment(
                Map.of(
                    "VAULT_ADDR", "https://Vault-1.example.com, https://10.0.0.7:8200/",
                    "SNAPSHOT_BUCKET", "backups",
                    "CLUSTER_NAME", "prod",
                    "S3_PATH_STYLE", "True",
                    "STAGING", " TMP ")));
    assertThat(problems.messages()).isEmpty();
    assertThat(settings.vaultAddresses())
        .containsExactly(
            URI.create("https://vault-1.example.com:443"), URI.create("https://10.0.0.7:8200"));
    assertThat(settings.storage().usesPathStyle()).isTrue();
    assertThat(settings.staging()).isEqualTo(StagingMode.TMP);
  }

  @Test
  void allProblemsAreReportedTogether() {
    Settings.read(
        environment(
            Map.of(
                "VAULT_ADDR", "http://vault.example.com", "CLUSTER_NAME", "a/b", "STAGING", "s3")));
    assertThat(problems.messages())
        .extracting(problem -> problem.replaceFirst(" .*", ""))
        .containsExactly("VAULT_ADDR", "SNAPSHOT_BUCKET", "CLUSTER_NAME", "STAGING");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "https://vault_1.example.com:8200 | https://vault_1.example.com:8200",
        "https://[::1]:8200 | https://[::1]:8200",
        "https://Example.com/Tools/vault-1/ | https://example.com:443/Tools/vault-1",
        "http://localhost | http://localhost:80"
      })
  void addressesAreRead(String address, URI expected) {
    assertThat(VaultAddressParser.read(environment(Map.of("VAULT_ADDR", address))))
        .containsExactly(expected);
    assertThat(problems.messages()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "vault.example.com:8200 | doesn't start with https://",
        "10.0.0.7:8200 | doesn't start with https://",
        "https://example.com/vault/../wiki | has an invalid path. Path segments may contain only letters, digits and . _ ~ -",
        "https://example.com/a%2Fb | has an invalid path. Path segments may contain only letters, digits and . _ ~ -",
        "https://example.com/ui/vault/secrets | ends with a Vault UI or API path",
        "https://example.com/v1/ | ends with a Vault UI or API path",
        "https://:8200 | has no valid host and port",
        "https://vault.example.com:65536 | has a port out of range"
      })
  void problemWithAnAddressNamesTheCause(String address, String cause) {
    assertThat(VaultAddressParser.read(environment(Map.of("VAULT_ADDR", address)))).isEmpty();
    assertThat(problems.messages())
        .containsExactly(
            "VAULT_ADDR is '%s', which %s. Use an address such as https://vault.example.com:8200"
                .formatted(address, cause));
  }

  @Test
  void messageWithManyProblemsIsShort() {
    String addresses =
        String.join(",", IntStream.range(0, 300).mapToObj("node%d"::formatted).toList());
    VaultAddressParser.read(environment(Map.of("VAULT_ADDR", addresses)));
    assertThat(problems.messages()).hasSize(300);
    assertThatThrownBy(() -> problems.throwIfAny("settings"))
        .hasMessageContaining("and 290 more")
        .message()
        .hasSizeLessThan(2_000);
  }

  @Test
  void longMessageKeepsItsAdvice() {
    problems.add("STAGING", "is '" + "x".repeat(100_000) + "'. Use stream or tmp");
    assertThatThrownBy(() -> problems.throwIfAny("settings"))
        .hasMessageEndingWith("Use stream or tmp")
        .message()
        .hasSizeLessThan(10_000);
  }

  @Test
  void passwordInAnAddressIsNotShown() {
    Settings.read(environment(Map.of("VAULT_ADDR", "https://user:canary@vault.example.com")));
    assertThat(problems.messages())
        .first()
        .asString()
        .contains("password")
        .doesNotContain("canary");
  }

  @Test
  void retentionDaysAreRead() {
    assertThat(RetentionDays.read(environment(Map.of("RETENTION_DAYS", "2,14,60,400"))))
        .contains(new RetentionDays(2, 14, 60, 400));
    assertThat(problems.messages()).isEmpty();
    RetentionDays.read(environment(Map.of("RETENTION_DAYS", "2,14,60")));
    assertThat(problems.messages()).singleElement().asString().contains("'2,14,60'");
  }

  @Test
  void defaultStagingIsStream() {
    assertThat(StagingMode.read(environment(Map.of()))).isEqualTo(StagingMode.STREAM);
  }

  private Environment environment(Map<String, String> variables) {
    return new Environment(variables, problems);
  }
}
