package vaultsnapshot.recovery.snapshot.products;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TokenRulesTest {
  @ParameterizedTest
  @CsvSource({
    // denied, allowed, request, denied on Vault, denied on OpenBao
    "sys/*, *, read sys/quotas/config, true, true",
    "/sys/*, *, read sys/quotas/config, true, true",
    "sys/*, sys/*, read sys/quotas/config, true, true",
    "sys/*, sys/quotas/*, read sys/quotas/config, false, false",
    "sys/*, sys/quotas/*, update sys/quotas/config, true, true",
    "sys/quotas/*, sys/quotas/config, read sys/quotas/config, false, false",
    "sys/+/config, sys/*, read sys/quotas/config, true, true",
    "sys/+/config, sys/q*, read sys/quotas/config, false, false",
    "sys/+/+, sys/+/config, read sys/quotas/config, false, false",
    "sys/+, *, read sys/quotas/config, false, false",
    "sys/*, sys/quotas/rate-limit/*, list sys/quotas/rate-limit, true, false",
    "sys/*, sys/quotas/rate-limit, list sys/quotas/rate-limit, false, false",
    "sys/quotas/rate-limit/*, sys/*, list sys/quotas/rate-limit, false, true"
  })
  void mostSpecificRuleDecides(
      String denied, String allowed, String request, boolean onVault, boolean onOpenBao) {
    PolicyText denial =
        new PolicyText("path \"%s\" { capabilities = [\"deny\"] }".formatted(denied));
    List<PolicyText> all =
        List.of(denial, new PolicyText("path \"%s\" { policy = \"read\" }".formatted(allowed)));
    String[] words = request.split(" ", 2);

    assertThat(new TokenRules(all, false).isDeniedBy(denial, words[0], words[1]))
        .isEqualTo(onVault);
    assertThat(new TokenRules(all, true).isDeniedBy(denial, words[0], words[1]))
        .isEqualTo(onOpenBao);
  }
}
