package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.ExtraMember;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.Rewrites;

/** Each kind of rewrite, with each kind of unknown content on each side. */
final class UnknownContentCheckTest {
  private static final SnapshotMerge.Changes NOTHING =
      new SnapshotMerge.Changes(List.of(), Set.of(), Map.of(), List.of(), List.of());

  static Stream<Arguments> unknown() throws IOException {
    byte[] longer = ExtraMember.addTo(OpenableSnapshots.read("snapshot.snap"));
    SealCipher key = SealCipher.forKey(OpenableSnapshots.shamirKey());
    return Stream.of(
        Arguments.of("member extra.bin", OpenableSnapshots.sealed(longer).unseal(key)),
        Arguments.of(
            "seal records in core/seals/",
            CraftedSnapshot.ofOpenBao().with("core/seals/second/kek", Json.of()).open()));
  }

  @ParameterizedTest
  @MethodSource("unknown")
  void snapshotIsNotMoved(String content, UnsealedSnapshot unknown) {
    assertThatThrownBy(() -> move(unknown, OpenableSnapshots.vault()))
        .hasMessageStartingWith("The snapshot has")
        .hasMessageContaining(content);
  }

  @ParameterizedTest
  @MethodSource("unknown")
  void targetGetsNoRewrittenSnapshot(String content, UnsealedSnapshot unknown) {
    assertThatThrownBy(() -> move(OpenableSnapshots.openBao(), unknown))
        .hasMessageStartingWith("A fresh snapshot of the cluster has")
        .hasMessageContaining(content);
  }

  @ParameterizedTest
  @MethodSource("unknown")
  void clusterIsNotPaused(String content, UnsealedSnapshot unknown) {
    assertThatThrownBy(() -> SnapshotMerge.prepare(unknown, OpenableSnapshots.openBao(), NOTHING))
        .hasMessageContaining(content);
  }

  @ParameterizedTest
  @MethodSource("unknown")
  void snapshotGivesNoRecordsToAPause(String content, UnsealedSnapshot unknown) {
    assertThatThrownBy(() -> SnapshotMerge.prepare(OpenableSnapshots.openBao(), unknown, NOTHING))
        .hasMessageContaining(content);
  }

  /** An upgraded node can become active between the plan and the pause. */
  @ParameterizedTest
  @MethodSource("unknown")
  void backupOfAPauseLosesNothing(String content, UnsealedSnapshot unknown) throws IOException {
    UnsealedSnapshot known = OpenableSnapshots.openBao();
    SnapshotMerge merge = SnapshotMerge.prepare(known, known, NOTHING);

    assertThatThrownBy(() -> merge.writeBackup(unknown, OutputStream.nullOutputStream()))
        .hasMessageContaining(content);
  }

  private static void move(UnsealedSnapshot snapshot, UnsealedSnapshot target) throws IOException {
    Rewrites.prepare(snapshot, target, SnapshotRewriter.Purpose.MOVE).archive();
  }
}
