package vaultsnapshot.recovery.snapshot;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.read;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.sealed;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.shamirKey;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.Rewrites;

/** Reads snapshots of old clusters, and refuses those of Vault Enterprise. */
final class SealedSnapshotTest {
  private static final String BEFORE_1_3 = "vault-before-1.3-form.snap";

  @ParameterizedTest
  @CsvSource({
    "core/hsm/barrier-unseal-keys, '', s",
    "core/hsm/barrier-unseal-keys, multiwrapvalue:1, ''",
    "core/keyring, '\n', s"
  })
  void snapshotOfVaultEnterpriseIsNamed(String entry, String before, String after)
      throws Exception {
    SealedSnapshot snapshot =
        sealed(
            OpenableSnapshots.changed(
                entries -> {
                  ByteArrayOutputStream value = new ByteArrayOutputStream();
                  value.writeBytes(before.getBytes(US_ASCII));
                  value.writeBytes(entries.get(entry));
                  value.writeBytes(after.getBytes(US_ASCII));
                  entries.put(entry, value.toByteArray());
                },
                true));
    assertThatThrownBy(() -> snapshot.unseal(SealCipher.forKey(shamirKey())))
        .isInstanceOf(ExplainedException.class)
        .hasMessageContaining("comes from Vault Enterprise");
  }

  /** Otherwise, a forged snapshot could avoid the comparison with the KMS key of earlier ones. */
  @Test
  void sealIsTheOneThatDecrypts() throws Exception {
    byte[] disguised = "{\"type\":[\"awskms\"]}".getBytes(US_ASCII);
    SealedSnapshot forged =
        sealed(
            OpenableSnapshots.changed(entries -> entries.put("core/seal-config", disguised), true));
    assertThatThrownBy(forged::seal)
        .hasMessageContaining("core/seal-config' is stored in a format");
    assertThatThrownBy(forged::sealType).isInstanceOf(ExplainedException.class);
  }

  @Test
  void combinedKeyIsTheRootKeyOfClustersFromBeforeVault13() throws Exception {
    SealedSnapshot old = sealed(read(BEFORE_1_3));
    try (UnsealedSnapshot opened = old.unseal(SealCipher.forKey(shamirKey()))) {
      assertThat(OpenableSnapshots.secret(opened, "secret/app/db").data().toString())
          .contains("third");
    }
    assertThatThrownBy(() -> old.unseal(SealCipher.forKey(new byte[32])))
        .isInstanceOf(WrongKeyException.class);
  }

  @Test
  void otherClustersTakeSnapshotsFromBeforeVault13() throws IOException {
    UnsealedSnapshot recorded = sealed(read(BEFORE_1_3)).unseal(SealCipher.forKey(shamirKey()));
    // The file was made from a newer snapshot. Servers write this entry only with a root key.
    UnsealedSnapshot old = new CraftedSnapshot(recorded).without("core/shamir-kek").open();
    UnsealedSnapshot target = OpenableSnapshots.openBao();
    byte[] moved = Rewrites.archive(old, target, SnapshotRewriter.Purpose.MOVE);
    SealCipher targetKey = SealCipher.forKey(target.sealKeys().wrappingKey().clone());
    assertThat(sealed(moved).unseal(targetKey).mounts()).isEqualTo(old.mounts());
    assertThatThrownBy(() -> Rewrites.prepare(target, old, SnapshotRewriter.Purpose.MOVE))
        .hasMessageContaining("vault operator rekey");
  }
}
