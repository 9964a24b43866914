package vaultsnapshot.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Seed;

final class GatewayHeadersTest {
  private final InputProblems problems = new InputProblems();

  /** The console of Secrets Manager stores each value as a text. */
  @ParameterizedTest
  @ValueSource(strings = {"{\"A\":\"b c\\n\"}", "\"{\\\"A\\\": \\\"b c\\\"}\""})
  void secretHasAnObjectOrItsText(String headers) {
    String secret = "{\"token\":\"t\",\"headers\":" + headers + "}";
    assertThat(ClusterSecret.parse(secret, key -> key, problems).headers().valuesByName())
        .isEqualTo(Map.of("A", new Secret("b c")));
    assertThat(problems.messages()).isEmpty();
  }

  @Test
  void acceptedHeadersAreSingleLinesThatSurviveTheSecret() {
    Random random = Seed.random();
    int accepted = 0;
    for (int i = 0; i < 2_000; i++) {
      InputProblems found = new InputProblems();
      String text = Json.of(word(random), word(random)).toString();
      GatewayHeaders headers = GatewayHeaders.parse("headers", text, found);
      if (found.messages().isEmpty()) {
        accepted++;
        headers
            .valuesByName()
            .forEach((name, value) ->
                assertThat(name + ": " + value.value()).matches("[!-9;-~]+: [ -~\\t]*"));
        assertThat(GatewayHeaders.parse("headers", headers.toJson().value(), found))
            .isEqualTo(headers);
      }
    }
    assertThat(accepted).isBetween(100, 1_900);
  }

  private static String word(Random random) {
    String letters = "abcdXY-_09 :\"\\\r\n\t\0é";
    return random
        .ints(random.nextInt(5), 0, letters.length())
        .mapToObj(index -> letters.substring(index, index + 1))
        .collect(Collectors.joining());
  }
}
