package vaultsnapshot.cli.approval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.support.Seed;

final class PathsFileTest {
  @Test
  void linesOfDiffAndPlainPathsAreRead() throws Exception {
    String text =
        """
        # Undo the bad apply.
        - auth/approle/role/mailer  with 2 secret IDs
        + auth/approle/role/svc5
        ~ 'kv/my app '\tdata

          \u2013\u00a0totp/  engine with 2 entries
        secret/app/db \s
        "secret/a b"
        identity/group/name/dev  members -bob
        - totp/
        """;
    assertThat(PathsFile.parse(text))
        .map(RequestedPath::path)
        .containsExactly(
            "auth/approle/role/mailer",
            "kv/my app ",
            "totp/",
            "secret/app/db",
            "secret/a b",
            "identity/group/name/dev");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
  void filesOfWindowsAreRead(String charset, @TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("undo.txt"),
            "- 'kv/müller'\r\n~ kv/b  data\r\n",
            Charset.forName(charset));
    assertThat(PathsFile.read(file, new ArgumentRedactor(List.of())).paths())
        .map(RequestedPath::path)
        .containsExactly("kv/müller", "kv/b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "secret/my app|line 2 is neither",
        "- kv/app/db old|straight quotes",
        "~ kv/app/db ...old|straight quotes",
        "3 added, 22 changed, 14 deleted.|line 2 is neither",
        "- \u2018kv/a b\u2019|straight quotes",
        "- 'kv/open|line 2 is neither",
        "- kv/m\uFFFDller|Save the file as UTF-8",
        "+ kv/new|lists no paths"
      })
  void otherLinesAreRefusedWithTheirNumber(String line, String message) {
    assertThatThrownBy(() -> PathsFile.parse("\n" + line)).hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv/a  data",
        "kv/a\tdata",
        "kv/a [pause]",
        "kv/a [pause]  ttl",
        "kv/a ...",
        "kv/a # mine",
        "'kv/a' data"
      })
  void detailsAfterASignedPathAreIgnored(String line) throws Exception {
    assertThat(PathsFile.parse("- " + line)).containsExactly(RequestedPath.of("kv/a"));
  }

  /** In quadratic time, this would take days. */
  @Test
  void millionsOfSpacesAreSkipped() throws Exception {
    assertThat(PathsFile.parse("- kv/a" + " ".repeat(8_000_000) + "data"))
        .containsExactly(RequestedPath.of("kv/a"));
  }

  @Test
  void colorsOfGrepAreIgnored() throws Exception {
    assertThat(PathsFile.parse("- \033[01;31m\033[Ksecret\033[m\033[K/db\n"))
        .map(RequestedPath::path)
        .containsExactly("secret/db");
  }

  @Test
  void eachPathThatDiffPrintsIsReadAgain() throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      String path = randomPath(random).replaceAll("/+(?=/\\p{javaWhitespace}*\\z)", "");
      assertThat(
              PathsFile.parse(
                  "~ "
                      + TerminalText.shellQuote(path)
                      + (random.nextBoolean() ? "  it's 'changed'" : "")))
          .map(RequestedPath::path)
          .containsExactly(path);
    }
  }

  @Test
  void quotedPathsAtThePromptAreReadAgain() {
    Random random = Seed.random();
    for (int i = 0; i < 5_000; i++) {
      List<String> paths =
          Stream.generate(() -> randomPath(random)).limit(random.nextInt(5)).toList();
      String space = List.of(" ", "  ", "\t").get(random.nextInt(3));
      String margin = random.nextBoolean() ? space : "";
      String answer =
          paths.stream()
              .map(TerminalText::shellQuote)
              .collect(Collectors.joining(space, margin, margin));

      assertThat(PathsFile.splitWords(answer)).as(answer).isEqualTo(paths);
    }
  }

  private static String randomPath(Random random) {
    List<String> parts =
        List.of(
            "a",
            "/",
            " ",
            "'",
            "\"",
            "\\",
            "$",
            "x41",
            "\n",
            "\t",
            "\u00fc",
            "\u202e",
            "#",
            "+",
            "-",
            "\u2028",
            "\ud83d\udd11");
    return random
        .ints(1 + random.nextInt(8), 0, parts.size())
        .mapToObj(parts::get)
        .collect(Collectors.joining());
  }
}
