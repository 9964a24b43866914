package vaultsnapshot.recovery.snapshot.products;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.Seed;

final class TokenAclTest {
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

    assertThat(new TokenAcl(all, false).isDeniedBy(denial, words[0], words[1])).isEqualTo(onVault);
    assertThat(new TokenAcl(all, true).isDeniedBy(denial, words[0], words[1])).isEqualTo(onOpenBao);
  }

  @Test
  void onlyAParametersNameDecidesWhetherItRestrictsARequest() {
    List<String> names = List.of("*", "rate", "Rate", "ttl", "rate_of_others");
    List<String> values =
        List.of(
            "[]",
            "[\"rate\"]",
            "[\"{{identity.entity.name}}\"]",
            "[\"arn:aws:iam::*:role/app\"]",
            "[\"rate = }\", 1]",
            "[\"\\\"*\\\": []\"]");
    Random random = Seed.random();
    for (int round = 0; round < 500; round++) {
      List<String> chosen =
          random.ints(1 + random.nextInt(3), 0, names.size()).mapToObj(names::get).toList();
      String sign = random.nextBoolean() ? " = " : ":";
      String block =
          chosen.stream()
              .map(name -> "\"" + name + "\"" + sign + values.get(random.nextInt(values.size())))
              .collect(Collectors.joining(",\n", sign + "{", "}"));
      boolean hasRate = chosen.stream().anyMatch("rate"::equalsIgnoreCase);
      boolean hasAny = chosen.contains("*");

      assertThat(restrictsRate("\"Denied_Parameters\"" + block))
          .as(block)
          .isEqualTo(hasRate || hasAny);
      assertThat(restrictsRate("allowed_parameters" + block))
          .as(block)
          .isEqualTo(hasRate || !hasAny);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | "required_parameters": []
          false | Required_Parameters = [ /* none */ ]
          true  | "required_parameters": ["reason"]
          true  | required_parameters = [""]
          true  | required_parameters = [] required_parameters = [ "reason" ]
          true  | required_parameters = [] min_wrapping_ttl = "1s"
          true  | required_parameters = [] denied_parameters = { "rate" = [] }
          """)
  void emptyListOfRequiredParametersIsNoCondition(boolean restricts, String condition) {
    assertThat(restrictsRate(condition)).isEqualTo(restricts);
  }

  private static boolean restrictsRate(String condition) {
    PolicyText policy =
        new PolicyText("path \"*\" { capabilities = [\"update\"]\n%s }".formatted(condition));
    return new TokenAcl(List.of(policy), false)
        .isRestrictedBy(policy, "update", "sys/quotas/rate-limit/all", Set.of("rate"));
  }
}
