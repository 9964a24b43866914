package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.recovery.restore.check.NewKeysCheck;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;
import vaultsnapshot.recovery.snapshot.origin.Provenance;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.Rewrites;

/** The exposed cluster and the target are two recorded clusters. */
final class NewKeysRewriteTest {
  private final UnsealedSnapshot exposed = OpenableSnapshots.openBao();
  private final UnsealedSnapshot target = OpenableSnapshots.incident("before");
  private final UnsealedSnapshot rebuilt =
      Rewrites.open(exposed, target, Purpose.MOVE_WITH_NEW_KEYS);

  NewKeysRewriteTest() throws IOException {}

  @Test
  void targetKeepsItsRootKeyAndKeyring() throws IOException {
    assertThat(rebuilt.keyMaterial().rootKeyJson()).isEqualTo(target.keyMaterial().rootKeyJson());
    assertThat(rebuilt.rawCoreEntries().get("core/keyring"))
        .isEqualTo(target.rawCoreEntries().get("core/keyring"));
    assertThat(rebuilt.hasCompleteKeyring()).isTrue();
    assertThat(Provenance.of(exposed, rebuilt).origin()).isEqualTo(Provenance.Origin.UNRELATED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"core/cluster/local/info", "core/wrapping/jwtkey", "core/index-header-hmac-key"})
  void targetKeepsItsIdAndSigningKeys(String key) throws IOException {
    assertThat(rebuilt.readCoreEntry(key).orElseThrow())
        .isEqualTo(target.readCoreEntry(key).orElseThrow())
        .isNotEqualTo(exposed.readCoreEntry(key).orElse(new byte[0]));
  }

  @Test
  void onlyTheTargetsRootTokensStay() throws IOException {
    assertThat(RootTokens.findAll(exposed)).isNotEmpty();
    assertThat(RootTokens.findAll(rebuilt).values())
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(RootTokens.findAll(target).values());
  }

  /** A move and its rollback leave the target with its own keys, and both clusters' root tokens. */
  @Test
  void rootTokenOfTheSnapshotIsDroppedEvenIfTheOperatorUsesIt() throws IOException {
    UnsealedSnapshot moved = Rewrites.open(exposed, target, Purpose.MOVE);
    UnsealedSnapshot rolledBack = Rewrites.open(target, moved, Purpose.MOVE);
    RootTokens.Token stolen = List.copyOf(RootTokens.findAll(exposed).values()).getFirst();

    SnapshotRewriter rewriter =
        new SnapshotRewriter(
            exposed,
            rolledBack,
            Purpose.MOVE_WITH_NEW_KEYS,
            _ -> Set.of(""),
            Optional.of(stolen.accessor()));

    assertThat(RootTokens.findAll(rolledBack)).containsValue(stolen);
    assertThat(rewriter.rootTokens().tokens()).isNotEmpty().doesNotContain(stolen);
  }

  @Test
  void targetWithTheSnapshotsKeysOrDerivedOnesIsRefused() throws IOException {
    UnsealedSnapshot moved = Rewrites.open(exposed, target, Purpose.MOVE);
    UnsealedSnapshot copy = Rewrites.open(exposed, target, Purpose.TEST_COPY);

    assertThatThrownBy(() -> NewKeysCheck.requireUnrelatedKeys(exposed, moved))
        .hasMessageContaining("has the snapshot's encryption keys");
    assertThatThrownBy(() -> NewKeysCheck.requireUnrelatedKeys(exposed, copy))
        .hasMessageContaining("derived from the snapshot's");
  }

  @Test
  void newAndRebuiltTargetsAreAccepted() throws IOException {
    NewKeysCheck.requireUnrelatedKeys(exposed, target);
    NewKeysCheck.requireUnrelatedKeys(exposed, rebuilt);
  }
}
