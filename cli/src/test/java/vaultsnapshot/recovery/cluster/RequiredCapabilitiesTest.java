package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.GoldenFile;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.operator.NamespaceRules;

final class RequiredCapabilitiesTest {
  private static final String PAGE = "docs/reference/policies.md";

  @Test
  void manualHasThePoliciesOfTheTable() throws IOException {
    String page = Files.readString(Repository.file(PAGE));
    for (RequiredCapabilities task : RequiredCapabilities.values()) {
      page = withBlock(page, headingOf(task), block(task));
    }
    page = withBlock(page, "OpenBao namespaces", namespaceBlock());

    GoldenFile.assertMatches(PAGE, page);
  }

  private static String headingOf(RequiredCapabilities task) {
    return switch (task) {
      case DIFF -> "`diff` against the running cluster";
      case PAUSE -> "`recover` with a pause";
      case UNDO -> "`undo`";
      case RESTORE -> "`restore`";
    };
  }

  /** Replaces the first policy after a heading. */
  private static String withBlock(String page, String heading, String block) {
    int section = page.indexOf("\n## " + heading + "\n");
    assertThat(section).as(heading).isPositive();
    int start = page.indexOf("```hcl", section);
    int end = page.indexOf("```", start + 1) + "```".length();
    return page.substring(0, start) + block + page.substring(end);
  }

  private static String namespaceBlock() {
    Map<String, Set<String>> rules =
        NamespaceRules.of(RequiredCapabilities.UNDO, "team/", List.of("secret/"));
    NamespaceRules.of(RequiredCapabilities.RESTORE, "team/", List.of())
        .forEach(
            (path, more) -> rules.computeIfAbsent(path, _ -> new LinkedHashSet<>()).addAll(more));
    return "```hcl\n" + RequiredCapabilities.formatPolicy(rules) + "```";
  }

  private static String block(RequiredCapabilities task) {
    boolean writesItems = task == RequiredCapabilities.PAUSE || task == RequiredCapabilities.UNDO;
    return "```hcl\n"
        + RequiredCapabilities.formatPolicy(
            task.rules(writesItems ? List.of("secret/") : List.of()))
        + "```";
  }
}
