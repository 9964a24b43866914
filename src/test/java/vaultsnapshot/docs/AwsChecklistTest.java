package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A row of docs/reference/untried.md that no step of the checklist covers would stay untried for
 * ever.
 */
final class AwsChecklistTest {
  @Test
  void eachUntriedRowAboutAwsNamesStepsThatSayWhatMustBeSeen() throws IOException {
    Page checklist = Page.read("docs/dev/aws-checklist.md");
    List<String> rows =
        Page.read("docs/reference/untried.md")
            .section("In AWS")
            .text()
            .lines()
            .filter(line -> line.startsWith("| "))
            .skip(1)
            .toList();

    assertThat(rows).isNotEmpty();
    for (String row : rows) {
      assertThat(row).matches(".*\\| \\d+(, \\d+)* \\|");
      String steps = row.replaceFirst(".*\\| (.*) \\|", "$1");
      for (String step : steps.split(", ", -1)) {
        assertThat(checklist.section(step + ". ").text()).contains("- [ ] ");
      }
    }
  }
}
