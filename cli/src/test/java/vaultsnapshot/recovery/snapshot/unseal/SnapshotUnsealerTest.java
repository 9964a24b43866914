package vaultsnapshot.recovery.snapshot.unseal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.read;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.sealed;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.snapshot.Authenticity;
import vaultsnapshot.recovery.snapshot.KeyMaterial;
import vaultsnapshot.recovery.snapshot.OtherClusterException;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;
import vaultsnapshot.recovery.snapshot.seal.EnteredKeys;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.seal.SealKeys;
import vaultsnapshot.support.fakes.NoAws;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.Rewrites;

/** Which keys the user is asked for, and which doubts are shown. */
final class SnapshotUnsealerTest {
  private static final List<byte[]> SHARES =
      OpenableSnapshots.shares().stream().limit(3).map(OpenableSnapshots::decode).toList();
  private static final List<byte[]> STATIC_KEY =
      List.of(
          OpenableSnapshots.decode(
              OpenableSnapshots.json("static-keys.json")
                  .getAsJsonObject("static")
                  .get("2026-12")
                  .getAsString()));

  private final User user = new User();

  @AutoClose
  private final SnapshotUnsealer unsealer =
      new SnapshotUnsealer(
          user, _ -> new SpareKeySource.FoundSpareKeys(List.of(), "none"), NoAws.sealCredentials());

  @Test
  void keysOfTheRunningClusterOpenSnapshotsFromBeforeARekey() throws Exception {
    UnsealedSnapshot current = withShamirSeal(OpenableSnapshots.vault());

    assertThat(
            unsealer.unsealForComparison(sealed(read("vault-1.15.3.snap")), current).isAuthentic())
        .isTrue();

    assertThat(user.requests)
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("subject")
        .containsExactly(KeyRequest.unsealKeys(KeyRequest.KeyOwner.RUNNING_CLUSTER, 3));
    assertThat(user.notices).isEmpty();
  }

  @Test
  void snapshotOfAnotherClusterNeedsItsOwnKeys() throws Exception {
    UnsealedSnapshot current = unsealer.unseal(sealed(read("snapshot.snap")));
    SealedSnapshot other = sealed(read("static.snap"));

    assertThatThrownBy(() -> unsealer.unsealWithClusterKeyring(other, current))
        .isInstanceOf(OtherClusterException.class);
    assertThat(unsealer.unsealForComparison(other, current).isAuthentic()).isTrue();

    assertThat(user.notices).containsExactly(new UnsealNotice.NeedsOtherKeys(other.takenAt()));
  }

  @Test
  void formerStaticKeyIsAskedForOnceInsteadOfWarningOfAForgery() throws Exception {
    SealedSnapshot older = sealed(read("static.snap"));
    UnsealedSnapshot current = afterRotation(older);

    assertThat(unsealer.unsealForComparison(older, current).isAuthentic()).isTrue();
    assertThat(unsealer.unsealForComparison(older, current).isAuthentic()).isTrue();

    assertThat(user.notices)
        .containsExactly(new UnsealNotice.NeedsOldStaticKey(older.takenAt(), "2026-12"));
  }

  @Test
  void snapshotStaysUncheckedIfTheFormerKeyIsLost() throws Exception {
    SealedSnapshot older = sealed(read("static.snap"));
    UnsealedSnapshot current = afterRotation(older);
    user.hasFormerKey = false;

    assertThat(unsealer.unsealForComparison(older, current).mounts()).isNotEmpty();
    assertThat(unsealer.unsealForComparison(older, current).isAuthentic()).isFalse();

    assertThat(user.notices)
        .containsExactly(new UnsealNotice.NeedsOldStaticKey(older.takenAt(), "2026-12"));
  }

  @Test
  void recoverIsNotAskedForAFormerKey() throws Exception {
    SealedSnapshot older = sealed(read("static.snap"));

    assertThat(unsealer.unsealWithClusterKeyring(older, afterRotation(older)).authenticity())
        .isEqualTo(Authenticity.UNCHECKED);

    assertThat(user.notices).isEmpty();
  }

  /** Opens the cluster after it got other unseal keys, which leaves its keyring as it is. */
  private UnsealedSnapshot withShamirSeal(UnsealedSnapshot cluster) throws Exception {
    byte[] moved =
        Rewrites.archive(cluster, OpenableSnapshots.openBao(), SnapshotRewriter.Purpose.MOVE);
    return unsealer.unseal(sealed(moved), KeyRequest.KeyOwner.RUNNING_CLUSTER);
  }

  /** Returns the cluster after its static seal got another key with another ID. */
  private static UnsealedSnapshot afterRotation(SealedSnapshot before) throws IOException {
    UnsealedSnapshot old = before.unseal(STATIC_KEY);
    byte[] newKey = new byte[32];
    Seal seal = new Seal("static", "2027-01", ByteBuffer.allocate(0));
    SealKeys rotated = new SealKeys(seal, seal, newKey, List.of(newKey), SealCipher.unavailable());
    return new UnsealedSnapshot(
        old.archive(),
        old.rawCoreEntries(),
        new KeyMaterial(rotated, old.keyMaterial().rootKeyJson(), old.keyring()),
        Authenticity.AUTHENTIC);
  }

  private static final class User implements UnsealDialog {
    private final List<KeyRequest> requests = new ArrayList<>();
    private final List<UnsealNotice> notices = new ArrayList<>();
    private boolean hasFormerKey = true;

    @Override
    public <T> T ask(KeyRequest request, EnteredKeys.KeyAttempt<T> attempt) throws IOException {
      requests.add(request);
      return attempt.open(request.kind() == KeyRequest.Kind.STATIC ? STATIC_KEY : SHARES);
    }

    @Override
    public <T> Optional<T> askOrSkip(KeyRequest request, EnteredKeys.KeyAttempt<T> attempt)
        throws IOException {
      return hasFormerKey ? Optional.of(ask(request, attempt)) : Optional.empty();
    }

    @Override
    public void show(UnsealNotice notice) {
      notices.add(notice);
    }
  }
}
