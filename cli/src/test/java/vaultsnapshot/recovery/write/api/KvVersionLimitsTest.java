package vaultsnapshot.recovery.write.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.ServerVersion;

final class KvVersionLimitsTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0, true, 2.8.0, true",
    "0, 1, true, 2.7.2, false",
    "1, 0, false, 2.0.1, false",
    "1, 5, true, 2.7.2, true",
    "1, 5, true, 2.7.3, false",
    "1, 5, true, hidden, false",
    "1, 5, false, 3.0.0, true",
    "5, 1, true, 2.8.0, true",
    "0, , false, 2.0.1, false",
    "3, , false, 2.0.1, true"
  })
  void currentVersionIsKnownToSurvive(
      int own, Integer mount, boolean openBao, String version, boolean survives)
      throws IOException, InterruptedException {
    JsonObject secret = Json.of("max_versions", own);
    KvVersionLimits limits =
        new KvVersionLimits(
            secret, secret, mount == null ? Json.of() : Json.of("max_versions", mount));
    assertThat(
            limits.surelyKeepsCurrentVersion(
                () -> new ServerVersion(openBao, Optional.empty()).withNumber(version)))
        .isEqualTo(survives);
  }
}
