package vaultsnapshot.recovery.snapshot.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.usage.StorageUsage;
import vaultsnapshot.recovery.snapshot.MissingFromSnapshotException;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.snapshots.AllSecrets;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * OpenBao 2.7 took this snapshot while it upgraded {@code late/} to KV v2, after 10 of 40 secrets.
 * They are in {@code all/a/} and {@code all/b/}.
 */
final class KvUpgradeTest {
  private static final String REFUSAL = "late/ was being upgraded to KV v2";

  @AutoClose private UnsealedSnapshot snapshot;
  private KvSecretReader secrets;

  @BeforeEach
  void open() throws IOException {
    String share =
        OpenableSnapshots.json("kv-upgrade-shares.json")
            .getAsJsonArray("keys")
            .get(0)
            .getAsString();
    snapshot =
        OpenableSnapshots.sealed(OpenableSnapshots.read("kv-upgrade.snap"))
            .unseal(SealCipher.forKey(OpenableSnapshots.combine(share)));
    secrets = new KvSecretReader(snapshot.namespace(""));
  }

  @Test
  void partOfAFolderIsNotRecoveredAsIfItWasAll() {
    List<String> read = new ArrayList<>();
    assertThatThrownBy(() -> AllSecrets.read(secrets, "late/", (path, _) -> read.add(path)))
        .hasMessageContaining(REFUSAL);
    assertThat(read).isEmpty();
  }

  @Test
  void listEndsWithAnErrorOnlyIfItLacksSecrets() throws IOException {
    List<ListedSecret> listed = new ArrayList<>();
    assertThatThrownBy(() -> secrets.list("", listed::add)).hasMessageContaining(REFUSAL);
    assertThat(listed).hasSize(11);
    secrets.list("other", listed::add);
    assertThat(listed).hasSize(12);
  }

  @Test
  void secretIsReadOrRefusedButNeverCalledMissing() throws Exception {
    int refused = 0;
    for (int i = 0; i < 40; i++) {
      try {
        KvSecret secret =
            secrets.read("late/all/%s/s%d".formatted(i % 2 == 0 ? "a" : "b", i), Optional.empty());
        assertThat(secret.data()).isEqualTo(Json.of("p", Integer.toString(i)));
      } catch (ExplainedException failure) {
        assertThat(failure).hasMessageContaining(REFUSAL);
        refused++;
      }
    }
    assertThat(refused).isEqualTo(30);
    assertThatThrownBy(() -> secrets.read("other/y", Optional.empty()))
        .isInstanceOf(MissingFromSnapshotException.class);
  }

  /** A secret has one entry before its upgrade, and two afterwards. */
  @Test
  void usageCountsBothFormsToEachFolderAboveThem(@TempDir Path folder) throws IOException {
    try (TempFile scratch = TempFile.createIn(folder)) {
      List<StorageUsage.Usage> folders = StorageUsage.of(snapshot, scratch).kvPaths();
      assertThat(folders)
          .extracting(StorageUsage.Usage::name)
          .containsExactlyInAnyOrder("late/all/", "late/all/a/", "late/all/b/");
      assertThat(folders.getFirst().entries()).isEqualTo(30 + 2 * 10);
    }
  }
}
