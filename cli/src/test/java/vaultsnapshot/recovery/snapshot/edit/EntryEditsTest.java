package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class EntryEditsTest {
  @ParameterizedTest
  @ValueSource(strings = {"a/ a/b a/c/ a0 k", "k a0 a/c/ a/b a/"})
  void folderRemovesAllInsideItAndKeyOnlyItself(String removals) throws IOException {
    EntryEdits entries = new EntryEdits(OpenableSnapshots.openBao());
    List.of(removals.split(" ", -1)).forEach(entries::deleteKeyOrPrefix);
    assertThat(List.of("a/", "a/a", "a/b", "a/bb", "a/c/d", "a/z", "a0", "k"))
        .allMatch(entries::isDeletedOrReplaced);
    assertThat(List.of("", "a", "a.", "a00", "b/", "k/l", "kk"))
        .noneMatch(entries::isDeletedOrReplaced);
  }
}
