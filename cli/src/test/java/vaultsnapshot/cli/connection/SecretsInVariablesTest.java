package vaultsnapshot.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.fakes.SharedCertificates;

/** A secret in the wrong variable appears in no error. */
final class SecretsInVariablesTest {
  private static final String KEY =
      SharedCertificates.CA.clientCertificate("me").privateKeyPkcs8Pem();
  private static final String ENCODED =
      Base64.getEncoder().encodeToString(KEY.getBytes(StandardCharsets.UTF_8));
  private static final String TOKEN = "hvs.CAESIJlWh3Zq8xYv0TnBd7Ke2uMfR5cPaG9s";

  /** Each secret, with a part that must not be printed. */
  private static final Map<String, String> SECRETS =
      Map.of(
          KEY, KEY.lines().toList().get(2).substring(0, 12),
          ENCODED, ENCODED.substring(100, 112),
          TOKEN, TOKEN.substring(10, 22));

  @AutoClose private final RefusingPort port = new RefusingPort();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "VAULT_ADDR",
        "BAO_ADDR",
        "VAULT_CACERT",
        "VAULT_CAPATH",
        "VAULT_CLIENT_CERT",
        "VAULT_CLIENT_KEY",
        "BAO_CLIENT_KEY",
        "VAULT_HEADERS",
        "VAULT_TLS_SERVER_NAME",
        "VAULT_CONFIG_PATH",
        "VAULT_TOKEN_PATH",
        "HTTPS_PROXY",
        "VAULT_PROXY_ADDR",
        "VAULT_CACERT_BYTES",
        "VAULT_CLIENT_KEY_BYTES",
        "VAULT_SKIP_VERIFY",
        "NO_PROXY",
        "AWS_PROFILE",
        "AWS_CA_BUNDLE",
        "AWS_CONFIG_FILE",
        "AWS_SHARED_CREDENTIALS_FILE",
        "SNAPSHOT_BUCKET",
        "CLUSTER_NAME",
        "RETENTION_DAYS",
        "STAGING",
        "AWS_REGION",
        "AWS_DEFAULT_REGION",
        "VAULT_NAMESPACE",
        "SNAPSHOT_PREFIX",
        "TMPDIR",
        "XDG_STATE_HOME",
        "AWS_ENDPOINT_URL"
      })
  void errorDoesNotQuoteIt(String variable) {
    SECRETS.forEach((secret, part) -> {
      // Without credentials, no command gets as far as AWS.
      Map<String, String> variables = new HashMap<>();
      variables.put("VAULT_ADDR", port.address().toString());
      variables.put("VAULT_TOKEN", "t");
      variables.put("SNAPSHOT_BUCKET", "bucket");
      variables.put("CLUSTER_NAME", "production");
      variables.put("AWS_ENDPOINT_URL", port.address().toString());
      variables.put(variable, secret);

      for (String command : List.of("raft bootstrap", "list", "recover kv/a")) {
        TestCommandLine cli = new TestCommandLine(variables);
        assertThat(cli.run(List.of(), command.split(" "))).isNotZero();
        assertThat(cli.out() + cli.err()).doesNotContainIgnoringCase(part);
      }
      InputProblems ofFunction = new InputProblems();
      Settings.read(new Environment(variables, ofFunction));
      assertThat(ofFunction.messages().toString()).doesNotContainIgnoringCase(part);
    });
  }
}
