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
