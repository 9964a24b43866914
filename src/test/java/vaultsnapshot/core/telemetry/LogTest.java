package vaultsnapshot.core.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.core.telemetry.LogField.field;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogTest {
  /** Records each write separately, because Lambda makes a log event of each. */
  private static final class Writes extends ByteArrayOutputStream {
    final List<String> writes = new ArrayList<>();

    @Override
    public synchronized void write(byte[] buffer, int offset, int length) {
      writes.add(new String(buffer, offset, length, StandardCharsets.UTF_8));
    }

    @Override
    public synchronized void write(int single) {
      writes.add(String.valueOf((char) single));
    }
  }

  private final Writes writes = new Writes();
  private final Log log =
      Log.to(
          new PrintStream(writes, false, StandardCharsets.US_ASCII),
          () -> Instant.parse("2026-11-23T02:00:00Z"));

  @Test
  void peopleGetOnlyProblemsAsSentences() {
    Log plain =
        Log.toTerminal(new PrintStream(writes, false, StandardCharsets.UTF_8), log.clock())
            .withFields(field("cluster", "prod"));
    plain.info("Stage completed");
    plain.warn("The token stays valid.", field("reason", "denied"));
    assertThat(writes.writes).containsExactly("Warning: The token stays valid: denied.\n");
  }

  @Test
  void lineContainsContextAndFields() {
    log.withFields(field("cluster", "production"), field("requestId", "1b0f"))
        .info("Stage done", field("stage", "login"), field("milliseconds", 40), field("ok", true));
    assertThat(writes.writes)
        .containsExactly(
            "{\"timestamp\":\"2026-11-23T02:00:00.000Z\",\"level\":\"INFO\",\"message\":\"Stage"
                + " done\",\"cluster\":\"production\",\"requestId\":\"1b0f\",\"stage\":\"login\","
                + "\"milliseconds\":40,\"ok\":true}\n");
  }

  @Test
  void textIsEscapedAndStaysOnOneLine() {
    String text = "a\r\nb\u2028c\"\\\u0000\u001b[31m\u00e4\u20ac";
    log.warn(text, field("text", text));
    assertThat(writes.writes).hasSize(1);
    String line = writes.writes.getFirst();
    assertThat(line.lines()).hasSize(1);
    assertThat(line).doesNotContain("\u2028", "\u001b", "\u0000").contains("\u00e4\u20ac");
    assertThat(parsed().get("message").getAsString()).isEqualTo(text);
    assertThat(parsed().get("text").getAsString()).isEqualTo(text);
    assertThat(parsed().get("level").getAsString()).isEqualTo("WARN");
  }

  @Test
  void failureIsLoggedWithCausesOnOneLine() {
    IOException cause = new IOException("connection reset\n\tby peer");
    IllegalStateException failure = new IllegalStateException("download failed", cause);
    failure.addSuppressed(new IOException("abort failed"));
    log.error("Run failed", failure);
    assertThat(parsed().get("level").getAsString()).isEqualTo("ERROR");
    assertThat(parsed().get("error").getAsString())
        .isEqualTo(
            "IllegalStateException: download failed (also IOException: abort failed); caused by"
                + " IOException: connection reset by peer");
    assertThat(parsed().has("stack")).isFalse();
  }

  @Test
  void quotedCauseIsNotRepeated() {
    log.error(
        "Run failed",
        new IllegalStateException("upload failed: disk full", new IOException("disk full")));
    assertThat(parsed().get("error").getAsString())
        .isEqualTo("IllegalStateException: upload failed: disk full");
  }

  @Test
  void peopleSeeTheExplanationInsteadOfTheMessage() {
    new Log(log.out(), log.clock(), List.of(), true)
        .warn("Terse", LogField.explanation("In full."));
    assertThat(writes.writes).containsExactly("Warning: In full.\n");
  }

  @Test
  void warningCanContainAFailure() {
    log.warn("Token not revoked", new IOException(), field("stage", "revoke"));
    assertThat(parsed().get("level").getAsString()).isEqualTo("WARN");
    assertThat(parsed().get("error").getAsString()).isEqualTo("IOException");
    assertThat(parsed().get("stage").getAsString()).isEqualTo("revoke");
  }

  @Test
  void unexpectedFailureIsLoggedWithItsStack() {
    log.errorWithStackTrace(
        "Run failed", new IllegalStateException("why", new IOException("deep")));
    assertThat(writes.writes.getFirst().lines()).hasSize(1);
    assertThat(parsed().get("error").getAsString()).startsWith("IllegalStateException: why");
    assertThat(parsed().get("stack").getAsString())
        .contains(
            "\tat vaultsnapshot.core.telemetry.LogTest.", "Caused by: java.io.IOException: deep");
  }

  @Test
  void longStackIsShortened() {
    log.errorWithStackTrace("Run failed", new IllegalStateException("x".repeat(100_000)));
    assertThat(parsed().get("stack").getAsString())
        .hasSizeLessThan(33_000)
        .endsWith("... (shortened)");
  }

  @Test
  void circularCausesAreShortened() {
    IllegalStateException first = new IllegalStateException("first");
    IllegalStateException second = new IllegalStateException("second", first);
    first.initCause(second);
    log.error("Run failed", first);
    assertThat(parsed().get("error").getAsString())
        .startsWith("IllegalStateException: first; caused by IllegalStateException: second")
        .hasSizeLessThan(1_000);
  }

  @Test
  void brokenStreamDoesNotFailTheRun() {
    PrintStream broken =
        new PrintStream(
            new ByteArrayOutputStream() {
              @Override
              public void flush() throws IOException {
                throw new IOException("closed");
              }
            });
    Log.to(broken, () -> Instant.EPOCH).info("Snapshot stored");
    assertThat(broken.checkError()).isTrue();
  }

  private JsonObject parsed() {
    return JsonParser.parseString(writes.writes.getLast()).getAsJsonObject();
  }
}
