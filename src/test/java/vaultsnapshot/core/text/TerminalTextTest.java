package vaultsnapshot.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TerminalTextTest {
  /** Bash prints the word as it understands it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "secret/app/db",
        "$(touch x)",
        "`id`",
        "it's; rm -rf *",
        "",
        "a b\\c\"",
        "~",
        "line\nbreak \\ '$(id)'",
        "m\u00fcller",
        "\u200b0\udb40\udc01"
      })
  void shellUnderstandsTheSameWord(String text) throws IOException {
    assertThat(print("bash", TerminalText.shellQuote(text))).isEqualTo(text);
  }

  /** People copy the audit's commands from its JSON log, and some use a plain sh. */
  @ParameterizedTest
  @ValueSource(strings = {"a';echo $((6*7));#", "\n';echo $((6*7)) #", "\\\";echo $((6*7));'"})
  void nameNeverRuns(String name) throws IOException {
    String word = TerminalText.shellQuote(name);
    String logged = new JsonPrimitive(word).toString().replaceAll("^\"|\"$", "");

    assertThat(List.of(print("bash", logged), print("sh", logged), print("sh", word)))
        .allMatch(output -> output.contains("6*7") && !output.contains("42"));
  }

  private static String print(String shell, String word) throws IOException {
    Process process = new ProcessBuilder(shell, "-c", "printf %s " + word).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void ordinaryNamesNeedNoQuotes() {
    assertThat(TerminalText.shellQuote("s3://bucket/c/20261201T000000Z.snap"))
        .isEqualTo("s3://bucket/c/20261201T000000Z.snap");
  }
}
