package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.manual.Page;

/** Rules for the text around the runbooks' commands, which the drills don't read. */
final class RunbooksTest {
  private static final Pattern COPY =
      Pattern.compile("(?ms)<!-- Copy of (\\S+) -->\\n(^ *```sh\\n.*?```$)");

  /** Matches "[steps 1 to 8](other.md)" and "steps 1 to 8 of [Other](other.md)". */
  private static final Pattern STEPS_OF_ANOTHER_PAGE =
      Pattern.compile("steps? \\d[\\w ]*(of \\[[\\w ]+)?]\\([^#]");

  @Test
  void copiedBlocksMatchTheirSource() throws IOException {
    List<MatchResult> copies = new ArrayList<>();
    for (String page : Page.allIn("docs/outage")) {
      copies.addAll(COPY.matcher(Page.read(page).text()).results().toList());
    }

    assertThat(copies).isNotEmpty();
    for (MatchResult copy : copies) {
      assertThat(Page.read("docs/outage/" + copy.group(1)).commandBlocks())
          .as("the blocks of " + copy.group(1))
          .contains(new Page(copy.group(2)).commands());
    }
  }

  /** A reader who arrives in the middle of a procedure has missed its warnings. */
  @Test
  void runbooksHandOverToWholeProcedures() throws IOException {
    List<String> pages = new ArrayList<>(Page.allIn("docs/outage"));
    pages.addAll(List.of("docs/recover/restore.md", "docs/operate/move.md"));

    for (String page : pages) {
      assertThat(Page.read(page).text()).as(page).doesNotContainPattern(STEPS_OF_ANOTHER_PAGE);
    }
  }

  /** The row lists the reader's own token too, which can be the only root token. */
  @Test
  void nobodyIsToldToRevokeOrphanedTokens() throws IOException {
    for (String page : Page.allIn("docs")) {
      String text = Page.read(page).text();
      if (text.contains("`Orphaned`")) {
        assertThat(text).as(page).containsPattern("(?s)`Orphaned`.{0,250}Skip the tokens");
      }
    }
  }

  /** That page's command needs the project's directory, which a recovery host doesn't have. */
  @Test
  void runbooksHaveTheirOwnBackupCommand() throws IOException {
    for (String page : Page.allIn("docs/outage")) {
      assertThat(Page.read(page).text()).as(page).doesNotContain("operate/backup.md)");
    }
  }
}
