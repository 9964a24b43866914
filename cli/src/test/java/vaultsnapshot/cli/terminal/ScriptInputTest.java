package vaultsnapshot.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScriptInputTest {
  private static final String KEY = "k".repeat(44);

  @ParameterizedTest
  @ValueSource(strings = {"yes\n%s\n", "%s\nyes\n", "%s\r\nyes\r\n", " yes \r\n%s"})
  void answerMayStandBeforeOrAfterTheKeys(String lines) throws Exception {
    ScriptInput input = input(lines.formatted(KEY));
    assertThat(input.runDeferringPipedAnswer(() -> line(input))).isEqualTo(KEY);
    assertThat(line(input)).isEqualTo("yes");
  }

  /** A user answers only after the plan is on the screen. */
  @Test
  void nothingIsReadIfNoKeysAreNeeded() throws Exception {
    ByteArrayInputStream typed = new ByteArrayInputStream(new byte[3]);
    assertThat(new ScriptInput(typed).runDeferringPipedAnswer(typed::available)).isEqualTo(3);
  }

  private static ScriptInput input(String text) {
    return new ScriptInput(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static String line(InputStream input) throws IOException, InterruptedException {
    return new String(StandardInput.readLine(input, "a line"), StandardCharsets.UTF_8).strip();
  }
}
