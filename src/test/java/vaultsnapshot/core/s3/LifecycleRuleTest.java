package vaultsnapshot.core.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;

final class LifecycleRuleTest {
  @ParameterizedTest
  @CsvSource({
    "'', true",
    "p, true",
    "prod/, true",
    "prod/2026, true",
    "prod-2/, false",
    "production/, false",
    "logs/, false"
  })
  void ruleAppliesIfPrefixesOverlap(String prefix, boolean applies) {
    LifecycleRule rule =
        new LifecycleRule(
            "rule",
            true,
            prefix,
            Map.of(),
            Optional.empty(),
            false,
            false,
            false,
            Optional.empty(),
            Optional.empty(),
            false);
    assertThat(rule.overlapsPrefix("prod/")).isEqualTo(applies);
  }

  @Test
  void eachKindOfExpirationRemovesVersions() {
    assertThat(LifecycleRule.of(rule().build()).expiresAnyVersions()).isFalse();
    assertThat(
            LifecycleRule.of(rule().expiration(days -> days.days(7)).build()).expiresAnyVersions())
        .isTrue();
    LifecycleExpiration date = LifecycleExpiration.builder().date(java.time.Instant.EPOCH).build();
    assertThat(LifecycleRule.of(rule().expiration(date).build()).expiresAnyVersions()).isTrue();
    assertThat(
            LifecycleRule.of(
                    rule().noncurrentVersionExpiration(days -> days.noncurrentDays(7)).build())
                .expiresAnyVersions())
        .isTrue();
  }

  private static software.amazon.awssdk.services.s3.model.LifecycleRule.Builder rule() {
    return software.amazon.awssdk.services.s3.model.LifecycleRule.builder();
  }
}
