package vaultsnapshot.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.sealed;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.shamirKey;

import java.util.SortedMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.snapshot.damage.DecryptionScan;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Changes snapshots as an attacker would, with correct checksums. */
final class ChangedSnapshotTest {
  private static final String V1 = "logical/6f46ce53-a2d3-29dd-d83e-2e506389f13a/";

  @Test
  void recomputedChecksumsAreRefused() throws Exception {
    SealedSnapshot changed =
        sealed(OpenableSnapshots.changed(entries -> entries.remove(V1 + "x"), false));
    assertThatThrownBy(() -> changed.unseal(SealCipher.forKey(shamirKey())))
        .isInstanceOf(DamagedArchiveException.class)
        .hasMessageContaining("changed after the cluster wrote it");
  }

  @Test
  void flippedBitIsRefused() throws Exception {
    assertThatValueIsRefused(entries -> entries.get(V1 + "x")[30] ^= 1);
  }

  @Test
  void swappedValuesAreRefused() throws Exception {
    assertThatValueIsRefused(entries -> entries.put(V1 + "x", entries.get(V1 + "x/y")));
  }

  /** Encrypts the new checksums too, so that only decrypting the entry can detect the change. */
  private static void assertThatValueIsRefused(Consumer<SortedMap<String, byte[]>> change)
      throws Exception {
    try (UnsealedSnapshot intact =
        sealed(OpenableSnapshots.changed(entries -> {}, true))
            .unseal(SealCipher.forKey(shamirKey()))) {
      assertThat(OpenableSnapshots.secret(intact, "old/x").data().isEmpty()).isFalse();
    }
    try (UnsealedSnapshot changed =
        sealed(OpenableSnapshots.changed(change, true)).unseal(SealCipher.forKey(shamirKey()))) {
      assertThatThrownBy(() -> OpenableSnapshots.secret(changed, "old/x"))
          .isInstanceOf(DamagedArchiveException.class)
          .hasMessageContaining(V1 + "x");
      assertThatThrownBy(DecryptionScan.of(changed)::requireIntact)
          .isInstanceOf(DamagedArchiveException.class);
    }
  }
}
