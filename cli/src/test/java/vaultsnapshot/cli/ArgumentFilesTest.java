package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.support.Seed;

final class ArgumentFilesTest {
  private static final List<String> PARTS =
      List.of("a", "/", " ", "'", "\"", "\\", "$", "x41", "\n", "\t", "ü", "\u2028", "#", "🔑");

  @TempDir private Path folder;

  private static List<String> expand(String... arguments) throws InvalidInputException {
    return ArgumentFiles.expand(List.of(arguments), Set.of("open", "recover"));
  }

  private String file(String name, String text) throws IOException {
    return "@" + Files.writeString(folder.resolve(name), text);
  }

  private static String randomText(Random random, int maxParts) {
    return random
        .ints(random.nextInt(maxParts), 0, PARTS.size())
        .mapToObj(PARTS::get)
        .collect(Collectors.joining());
  }

  @Test
  void wordsArriveAsDiffQuotesThem() throws IOException {
    Random random = Seed.random();
    for (int i = 0; i < 2_000; i++) {
      List<String> words = Stream.generate(() -> randomText(random, 40)).limit(4).toList();
      String separator = List.of(" ", "\t", "\r\n", " # it's a remark\n").get(random.nextInt(4));
      String text = words.stream().map(ShellText::quote).collect(Collectors.joining(separator));

      assertThat(expand(file("words", text))).as(text).isEqualTo(words);
    }
  }

  @Test
  void anyTextIsReadOrExplained() throws IOException {
    Random random = Seed.random();
    for (int i = 0; i < 2_000; i++) {
      try {
        expand(file("words", randomText(random, 20)));
      } catch (InvalidInputException refusal) {
        assertThat(refusal).hasMessageContaining("quote that isn't closed on line");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          kv/key#2 --dry-run #remark   | kv/key#2;--dry-run
          '#1' ''#2                    | #1;#2
          CORP\\svc 'CORP\\svc'        | CORP\\svc;CORP\\svc
          "CORP\\svc" "a\\\\b\\"c"     | CORP\\svc;a\\b"c
          --path='a b' $HOME           | --path=a b;$HOME
          @@a @ @missing               | @a;@;@missing
          """)
  void linesAreSplitAsInAShell(String line, String words) throws IOException {
    assertThat(expand(file("words", line))).containsExactly(words.split(";"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
  void filesOfWindowsAreRead(String charset) throws IOException {
    Path file = Files.writeString(folder.resolve("words"), "müller\r\nb", Charset.forName(charset));
    assertThat(expand("@" + file)).containsExactly("müller", "b");
  }

  @Test
  void otherEncodingIsRefused() throws IOException {
    Path file = Files.writeString(folder.resolve("words"), "# ü\nü", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> expand("@" + file)).hasMessageContaining("isn't UTF-8 on line 2");
  }

  @Test
  void fileCanNameOthersButNotItself() throws IOException {
    String inner = ShellText.quote(file("inner", "a"));
    assertThat(expand(file("outer", inner + " " + inner))).containsExactly("a", "a");

    String loop = file("loop", ShellText.quote("@" + folder.resolve("loop")));
    assertThatThrownBy(() -> expand(loop)).hasMessageContaining("includes itself");
  }

  @Test
  void onlyTheCommandOfOpenKeepsItsFiles() throws IOException {
    String data = file("data", "a");
    assertThat(expand(file("start", "open newest --"), data)).endsWith("--", data);
    assertThat(expand("recover", "open", "--", data)).endsWith("--", "a");
  }
}
