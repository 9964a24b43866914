package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.manual.Page;

/**
 * A screen below a comment such as {@code <!-- From screens/policy.txt -->} is an excerpt of that
 * golden file. A line of three dots marks an omission.
 */
final class ScreensTest {
  private static final Pattern SCREEN =
      Pattern.compile("(?ms)<!-- From (\\S+\\.txt) -->\\n *```text\\n(.*?)^ *```$");

  @Test
  void screensAreExcerptsOfTheirGoldenFiles() throws IOException {
    List<MatchResult> screens = new ArrayList<>();
    for (String page : Page.allIn("docs")) {
      screens.addAll(SCREEN.matcher(Page.read(page).text()).results().toList());
    }

    assertThat(screens).isNotEmpty();
    for (MatchResult screen : screens) {
      String golden =
          Files.readString(Repository.file("cli/src/test/resources/" + screen.group(1)));
      List<String> excerpts =
          Stream.of(screen.group(2).split("(?m)^ *\\.\\.\\.\\n"))
              .map(ScreensTest::comparable)
              .toList();
      assertThat(comparable(golden)).as(screen.group(1)).containsSubsequence(excerpts);
    }
  }

  /** Replaces example values with the golden files' placeholders, and ignores line wrapping. */
  private static String comparable(String screen) {
    return screen
        .replace("vault.example.com", "127.0.0.1")
        .replace(":8200", ":PORT")
        .replace("s3://acme/", "s3://BUCKET/")
        .replaceAll("vault-cluster-\\w+", "NAME")
        .replaceAll("\\d{8}T\\d{6}Z(-\\d+)?", "STAMP")
        .replaceAll("\\d{4}-\\d\\d-\\d\\d", "YYYY-MM-DD")
        .replaceAll("\\d\\d:\\d\\d:\\d\\d", "hh:mm:ss")
        .replaceAll("\\d\\d:\\d\\d", "hh:mm")
        .replaceAll("\\s+", " ")
        .replaceAll("(\\d+|N) (s|[kM]B)\\b", "AMOUNT")
        .strip();
  }
}
