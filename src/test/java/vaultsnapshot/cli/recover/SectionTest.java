package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.access.AccessChanges;

final class SectionTest {
  @Test
  void fewGroupsStayVisibleAmongManyUsers() {
    Map<String, List<String>> changes = new TreeMap<>();
    IntStream.range(0, 30)
        .forEach(number -> changes.put("auth/userpass/users/u" + number, List.of("comes back")));
    List.of("dev", "ops")
        .forEach(name -> changes.put("identity/group/name/" + name, List.of("members +ivan")));
    Section section = Section.ofAccess(new AccessChanges(changes, Map.of()), false);
    changes.forEach(section::add);

    assertThat(section.text(FolderCounts.IF_LONG))
        .contains(
            "dev: members +ivan", "ops: members +ivan", "auth/userpass/users/ (30 items)", "--all")
        .doesNotContain("u29");
    assertThat(section.text(FolderCounts.NEVER)).contains("u29: comes back");
  }
}
