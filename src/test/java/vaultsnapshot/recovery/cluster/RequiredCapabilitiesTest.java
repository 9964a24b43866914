package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.GoldenFile;

final class RequiredCapabilitiesTest {
  private static final String PAGE = "docs/reference/policies.md";

  @Test
  void manualHasThePoliciesOfTheTable() throws IOException {
    Iterator<RequiredCapabilities> tasks = List.of(RequiredCapabilities.values()).iterator();
    String page =
        Pattern.compile("(?s)```hcl.*?```")
            .matcher(Files.readString(GoldenFile.of(PAGE)))
            .replaceAll(_ -> block(tasks.next()));

    assertThat(tasks).isExhausted();
    GoldenFile.assertMatches(PAGE, page);
  }

  private static String block(RequiredCapabilities task) {
    boolean writesItems = task == RequiredCapabilities.PAUSE || task == RequiredCapabilities.UNDO;
    return "```hcl\n"
        + RequiredCapabilities.policy(task.rules(writesItems ? List.of("secret/") : List.of()))
        + "```";
  }
}
