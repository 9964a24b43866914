package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.GoldenFile;

final class PermissionsTest {
  private static final String PAGE = "docs/reference/policies.md";

  @Test
  void manualHasThePoliciesOfTheTable() throws IOException {
    Iterator<Permissions> tasks = List.of(Permissions.values()).iterator();
    String page =
        Pattern.compile("(?s)```hcl.*?```")
            .matcher(Files.readString(GoldenFile.of(PAGE)))
            .replaceAll(_ -> block(tasks.next()));

    assertThat(tasks).isExhausted();
    GoldenFile.assertMatches(PAGE, page);
  }

  private static String block(Permissions task) {
    boolean writesItems = task == Permissions.PAUSE || task == Permissions.UNDO;
    return "```hcl\n"
        + Permissions.policy(task.rules(writesItems ? List.of("secret/") : List.of()))
        + "```";
  }
}
