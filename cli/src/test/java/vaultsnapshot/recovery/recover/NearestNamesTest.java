package vaultsnapshot.recovery.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NearestNamesTest {
  private static final List<String> NAMES =
      List.of(
          "kv/app/smtp",
          "kv/billing/stripe",
          "kv/team/prod/postgres",
          "api_key",
          "username",
          "aws_secret_access_key",
          "tls_cert",
          "kv/web/env");

  @ParameterizedTest
  @CsvSource({
    "kv/biling/stripe, kv/billing/stripe",
    "kv/app/stmp, kv/app/smtp",
    "KV/WEB/ENV, kv/web/env",
    "kv/stripe, kv/billing/stripe",
    "kv/postgres, kv/team/prod/postgres",
    "key_api, api_key",
    "secret, aws_secret_access_key",
    "kv/data/web/env, kv/web/env"
  })
  void mistypedPathIsNearestToTheOneThatWasMeant(String typed, String meant) {
    assertThat(NearestNames.nearest(typed, NAMES)).isEqualTo(meant);
  }
}
