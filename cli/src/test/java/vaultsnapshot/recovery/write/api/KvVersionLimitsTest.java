package vaultsnapshot.recovery.write.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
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
    "2, 5, true, 2.7.3, true",
    "1, 5, false, 3.0.0, true",
    "1, 5, false, hidden, true",
    "5, 1, true, 2.8.0, true",
    "0, , false, 2.0.1, false",
    "3, , false, 2.0.1, true"
  })
  void currentVersionIsKnownToSurvive(
      int own, Integer mount, boolean openBao, String version, boolean survives) {
    JsonObject secret = Json.of("max_versions", own);
    JsonObject config = mount == null ? Json.of() : Json.of("max_versions", mount);
    KvVersionLimits limits = new KvVersionLimits(secret, secret, engine(config, openBao, version));

    assertThat(limits.surelyKeepsCurrentVersion()).isEqualTo(survives);
  }

  @ParameterizedTest
  @CsvSource({
    "true, 2.6.6, false",
    "true, 2.7.2, false",
    "true, 2.7.3, true",
    "true, 2.8.0-beta1, true",
    "true, hidden, true",
    "false, 2.7.3, false",
    "false, hidden, false"
  })
  void secretsLowerLimitOnlyAppliesInNewerOpenBao(
      boolean openBao, String version, boolean applies) {
    KvEngineLimits engine = engine(Json.of("max_versions", 10), openBao, version);
    JsonObject one = Json.of("max_versions", 1);
    KvVersionLimits unchanged = new KvVersionLimits(one, one, engine);
    KvVersionLimits lowered =
        new KvVersionLimits(Json.of("max_versions", 0), Json.of("max_versions", 2), engine);

    assertThat(unchanged.likelyLosesCurrentVersion()).isEqualTo(applies);
    assertThat(unchanged.evictsCurrentVersion(2, 1)).isEqualTo(applies);
    assertThat(lowered.lowersLimitToAtMost(8)).isEqualTo(applies);
    assertThat(lowered.evictionNotes(8, 8, _ -> false)).hasSize(applies ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({"0s, 1h0m0s, true", "2h0m0s, 1h0m0s, true", "1m0s, 1h0m0s, false", "1m0s, 0s, false"})
  void noLifetimeIsTheLongest(String current, String wanted, boolean isShortened) {
    KvVersionLimits limits =
        new KvVersionLimits(
            Json.of("delete_version_after", current),
            Json.of("delete_version_after", wanted),
            KvEngineLimits.UNKNOWN);

    assertThat(limits.shortensLifetime()).isEqualTo(isShortened);
  }

  private static KvEngineLimits engine(JsonObject config, boolean openBao, String version) {
    return KvEngineLimits.of(
        config, new ServerVersion(openBao, Optional.empty()).withNumber(version));
  }
}
