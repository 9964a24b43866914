package vaultsnapshot.stack.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Seed;

final class ErrorEventTest {
  private static final String OWN = "{'level':'ERROR','error':'BackupException: Vault is sealed'}";
  private static final String RUNTIME = "{'level':'ERROR','message':'Class not found'}";
  private static final String TIMEOUT = "{'type':'platform.report','record':{'status':'timeout'}}";
  private static final String CRASH =
      "{'type':'platform.report','record':{'status':'error','errorType':'Runtime.OutOfMemory'}}";

  @Test
  void mostInformativeEventAboutAFailureIsChosen() {
    assertThat(newest(at(0, OWN), at(1, RUNTIME), at(2, CRASH))).isEqualTo("Vault is sealed");
    assertThat(newest(at(1, RUNTIME), at(2, CRASH))).isEqualTo("Class not found");
  }

  @Test
  void timeoutOrCrashOfARetryReplacesTheEarlierError() {
    assertThat(newest(at(960, TIMEOUT), at(0, OWN))).contains("timeout");
    assertThat(newest(at(0, OWN), at(60, CRASH))).contains("Runtime.OutOfMemory");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ERROR",
        "{'level':'WARN','error':'retrying'}",
        "{'type':'platform.report','record':{'status':'success'}}",
        "{'type':'platform.report','record':'timeout'}",
        "{'type':'platform.initReport','record':{'status':'timeout'}}"
      })
  void otherEventsAreIgnored(String text) {
    assertThat(parse(0, text.replace('\'', '"'))).isEmpty();
  }

  @Test
  void randomTextBecomesOneBoundedPrintableLine() {
    Random random = Seed.random();
    for (int run = 0; run < 100; run++) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(6_000), 0, 256).forEach(text::appendCodePoint);
      String field = List.of("error", "message", "other").get(random.nextInt(3));
      String line = Json.of("level", "ERROR", field, text.toString()).toString();

      assertThat(parse(0, line).orElseThrow().message())
          .doesNotContainPattern("\\p{Cc}")
          .hasSizeLessThan(4_100);
      assertThat(parse(0, line.substring(0, random.nextInt(line.length())))).isEmpty();
    }
  }

  private static String newest(ErrorEvent... events) {
    return ErrorEvent.explainNewestFailure(List.of(events)).orElseThrow().message();
  }

  private static ErrorEvent at(int second, String json) {
    return parse(second, json.replace('\'', '"')).orElseThrow();
  }

  private static Optional<ErrorEvent> parse(int second, String text) {
    return ErrorEvent.parse(Instant.ofEpochSecond(second), "stream", text);
  }
}
