package vaultsnapshot.core.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;

final class JsonTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "null",
        "[]",
        "1",
        "\"text\"",
        "{",
        "{}x",
        "{} {}",
        "{'a':1}",
        "{a:1}",
        "{\"a\":NaN}",
        "<html>",
        "{\"a\":1,}",
        "// comment\n{}",
        "{\"a\":1,\"a\":2}",
        "{\"a\":[1}"
      })
  void invalidJsonIsRefused(String text) {
    assertThat(Json.parseObject(text)).isEmpty();
  }

  @Test
  void allTypesOfValuesAreRead() {
    String text = "{\"a\":[1,\"two\",null,{\"b\":[]}],\"c\":{\"d\":true}}";
    assertThat(Json.parseObject(text).orElseThrow()).hasToString(text);
  }

  @Test
  void nestingIsReadUpToTheLimit() {
    assertThat(Json.parseObject(nested(Json.MAX_DEPTH)).orElseThrow())
        .hasToString(nested(Json.MAX_DEPTH))
        .isEqualTo(Json.parseObject(nested(Json.MAX_DEPTH)).orElseThrow());
    assertThat(Json.parseObject(nested(Json.MAX_DEPTH + 1))).isEmpty();
    assertThat(Json.parseObject("{\"a\":".repeat(100_000))).isEmpty();
  }

  private static String nested(int depth) {
    return "{\"a\":".repeat(depth) + "1" + "}".repeat(depth);
  }

  @Test
  void valueOfAnotherTypeIsReadAsMissing() {
    JsonObject object =
        Json.parseObject(
                "{\"text\":\"a\",\"number\":5,\"half\":2.5,\"huge\":1e30,\"yes\":true,\"nothing\":null,\"inner\":{}}")
            .orElseThrow();

    assertThat(Json.text(object, "text")).contains("a");
    assertThat(Json.text(object, "number")).isEmpty();
    assertThat(Json.text(object, "nothing")).isEmpty();
    assertThat(Json.wholeNumber(object, "number")).contains(5L);
    assertThat(Json.wholeNumber(object, "half")).isEmpty();
    assertThat(Json.wholeNumber(object, "huge")).isEmpty();
    assertThat(Json.wholeNumber(object, "text")).isEmpty();
    assertThat(Json.bool(object, "yes")).contains(true);
    assertThat(Json.bool(object, "text")).isEmpty();
    assertThat(Json.object(object, "inner")).isPresent();
    assertThat(Json.object(object, "text")).isEmpty();
  }

  @Test
  void builtObjectKeepsNullsAndAllDigits() {
    String secret = "{\"none\":null,\"long\":1234567890123456789012}";
    JsonObject built =
        Json.of(
            "data",
            Json.parseObject(secret),
            "absent",
            Optional.empty(),
            "list",
            List.of("a", 1, true));
    assertThat(built).hasToString("{\"data\":" + secret + ",\"list\":[\"a\",1,true]}");
  }

  @Test
  void secretIsNoJsonValue() {
    assertThatThrownBy(() -> Json.of("token", List.of(new Secret("s"))))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** Converting the digits to binary would take quadratic time. */
  @Test
  void hugeNumberStaysText() {
    String text = "{\"n\":" + "7".repeat(80_000) + "}";
    JsonObject json = Json.parseObject(text).orElseThrow();

    assertThat(json.get("n").getAsNumber().getClass()).isNotEqualTo(BigDecimal.class);
    assertThat(json).hasToString(text);
    assertThat(Json.wholeNumber(json, "n")).isEmpty();
    assertThat(Json.equalsExactly(json, Json.parseObject(text.replace("7}", "8}")).orElseThrow()))
        .isFalse();
  }
}
