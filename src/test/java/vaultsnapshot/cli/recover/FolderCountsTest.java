package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FolderCountsTest {
  private static List<String> secrets(int folders) {
    return IntStream.range(0, 300)
        .mapToObj(i -> "secret/app/%d/%d".formatted(i % folders, i))
        .toList();
  }

  @Test
  void deepestFoldersThatFitAreShown() {
    assertThat(FolderCounts.IF_LONG.summarize(secrets(2)).lines())
        .isEqualTo(
            """
              secret/app/0/ (150 items)
              secret/app/1/ (150 items)
              To see each of these items, add --all.
            """);
    assertThat(FolderCounts.IF_LONG.summarize(secrets(100)).lines())
        .startsWith("  secret/app/ (300 items)\n  To see");
  }

  @Test
  void itemThatIsAloneInItsFolderKeepsItsLine() {
    List<String> paths = new ArrayList<>(secrets(1));
    paths.add("sys/policies/acl/admin");

    assertThat(FolderCounts.IF_LONG.summarize(paths).replaced()).isEqualTo(Set.copyOf(secrets(1)));
  }

  @Test
  void shortListsAndPipesAreComplete() {
    assertThat(FolderCounts.IF_LONG.summarize(secrets(2).subList(0, 20)).replaced()).isEmpty();
    assertThat(FolderCounts.NEVER.summarize(secrets(2)).replaced()).isEmpty();
  }
}
