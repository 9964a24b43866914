package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.GoldenFile;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.operator.NamespaceRules;

final class RequiredCapabilitiesTest {
  private static final String PAGE = "docs/reference/policies.md";

  @Test
  void manualHasThePoliciesOfTheTable() throws IOException {
    Iterator<RequiredCapabilities> tasks = List.of(RequiredCapabilities.values()).iterator();
    String page =
        Pattern.compile("(?s)```hcl.*?```")
            .matcher(Files.readString(Repository.file(PAGE)))
            .replaceAll(_ -> tasks.hasNext() ? block(tasks.next()) : namespaceBlock());

    assertThat(tasks).isExhausted();
    GoldenFile.assertMatches(PAGE, page);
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
