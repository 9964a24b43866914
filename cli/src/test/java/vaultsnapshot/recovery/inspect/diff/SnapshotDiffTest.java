package vaultsnapshot.recovery.inspect.diff;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Compares two snapshots of a real OpenBao, with an incident between them. */
final class SnapshotDiffTest {
  @Test
  void eachChangeIsListedAndOrdinaryWorkIsOnlyCounted() throws IOException {
    SnapshotDiff diff = diff("before", "after", DiffScope.EVERYTHING);

    assertThat(diff.changes())
        .map(SnapshotDiffTest::describe)
        .containsExactly(
            "DELETED auth/approle/role/mailer []",
            "CHANGED auth/approle/role/web [token_ttl]",
            "DELETED gone/ []",
            "DELETED identity/entity/name/ann []",
            "CHANGED identity/group/name/again [] created again",
            "CHANGED identity/group/name/dev [members]",
            "CHANGED moved/ [path]",
            "CHANGED secret/app/db [version]",
            "DELETED secret/app/mail []",
            "CHANGED ssh/roles/user [default_extensions]",
            "ADDED sys/policies/acl/added []",
            "CHANGED transit/keys/k [keys, latest_version]");
    assertThat(diff.newTokenCount()).isEqualTo(1);
    assertThat(diff.newSecretIdCount()).isEqualTo(1);
  }

  @Test
  void scopeLeavesOutOtherPaths() throws IOException {
    assertThat(diff("before", "after", new DiffScope("", "secret/app/")).changes())
        .map(Change::path)
        .containsExactly("secret/app/db", "secret/app/mail");
  }

  @Test
  void snapshotIsTheSameAsItself() throws IOException {
    assertThat(diff("after", "after", DiffScope.EVERYTHING).changes()).isEmpty();
  }

  private static SnapshotDiff diff(String from, String to, DiffScope scope) throws IOException {
    try (UnsealedSnapshot first = OpenableSnapshots.incident(from);
        UnsealedSnapshot second = OpenableSnapshots.incident(to)) {
      return SnapshotDiff.between(first, second, scope);
    }
  }

  private static String describe(Change change) {
    return "%s %s %s%s"
        .formatted(
            change.kind(),
            change.path(),
            change.fields().stream().map(FieldChange::name).toList(),
            change.createdAgain() ? " created again" : "");
  }
}
