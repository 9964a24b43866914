package vaultsnapshot.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.commands.Contexts;

final class ArgumentRedactorTest {
  private static final String HIDDEN = "(hidden: looks like a secret)";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "secret/Prod/AWS/PaymentService/DatabasePassword",
        "secret/Prod/EC2/K8s/OAuth2ClientSecret/S3BucketKey",
        "secret/MyTeamPaymentServiceProdDbReadOnlyUserPassword",
        "--path=SECRET/PRODUCTION/PAYMENTS/DATABASE/PASSWORD"
      })
  void pathsAreShown(String path) {
    assertThat(new ArgumentRedactor(List.of(path)).hideIn(path)).isEqualTo(path);
  }

  @Test
  void randomKeysAreHiddenEvenInsideAPath() {
    Random random = Seed.random();
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[32 + random.nextInt(2)];
      random.nextBytes(bytes);
      String key = Base64.getEncoder().encodeToString(bytes);

      assertThat(List.of(key, "secret/Prod/AWS/PaymentService/" + key))
          .allMatch(ArgumentRedactor::looksSecret);
    }
  }

  @Test
  void wordsInThePathOfAKeyAreShownElsewhere() {
    String name = "Zk3Qp9XwL2mN8vB4cT7yH1jR6sD0fG5aE3uI9oK2lPq";
    String path = "secret/vault/Payments/OAuth2/k8sprod/" + name;
    ArgumentRedactor redactor = new ArgumentRedactor(List.of(path));
    String message = "VAULT_TOKEN isn't set. Run vault-snapshot on secret/Payments/OAuth2/k8sprod";

    assertThat(redactor.hideIn(message)).isEqualTo(message);
    assertThat(List.of(path, name)).map(redactor::hideIn).containsOnly(HIDDEN);
  }

  @Test
  void keyIsHiddenInPartsAndWithFewerSlashes() {
    String key = "/q7Zr/word//Xk2mP9vLw4TbN8yHc3/abcdefghijklMNOP";
    List<String> forms =
        List.of(key, key.substring(1).replace("//", "/"), "q7Zr", "abcdefghijklMNOP");

    assertThat(forms).map(new ArgumentRedactor(List.of(key))::hideIn).containsOnly(HIDDEN);
  }

  @Test
  void statusLineHidesAKeyEvenIfItIsCutOff() {
    String key = "q7ZrXk2mP9vLw4TbN8yHc3JdF6sGa1UeR5oKi0WxYz12";
    ByteArrayOutputStream screen = new ByteArrayOutputStream();
    PrintStream out = new SafeOutput(screen);

    Contexts.of(Map.of(), InputStream.nullInputStream(), out, out, true, InstantSource.system())
        .withLayouts(new Layout.StreamLayouts(new Layout(40), new Layout(40), true))
        .withRedaction(List.of(key))
        .showProgress("Looking for " + key);

    assertThat(screen.toString(StandardCharsets.UTF_8)).contains("Looking").doesNotContain("q7Zr");
  }
}
