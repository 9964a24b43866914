package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class ChangedEntriesTest {
  @ParameterizedTest
  @ValueSource(strings = {"a/ a/b a/c/ a0 k", "k a0 a/c/ a/b a/"})
  void folderRemovesAllInsideItAndKeyOnlyItself(String removals) throws IOException {
    ChangedEntries entries = new ChangedEntries(OpenableSnapshots.openBao());
    List.of(removals.split(" ", -1)).forEach(entries::remove);
    assertThat(List.of("a/", "a/a", "a/b", "a/bb", "a/c/d", "a/z", "a0", "k"))
        .allMatch(entries::isRemovedOrReplaced);
    assertThat(List.of("", "a", "a.", "a00", "b/", "k/l", "kk"))
        .noneMatch(entries::isRemovedOrReplaced);
  }
}
