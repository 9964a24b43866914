package vaultsnapshot.recovery.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.recovery.snapshot.OpenableSnapshots.read;
import static vaultsnapshot.recovery.snapshot.OpenableSnapshots.sealed;
import static vaultsnapshot.recovery.snapshot.OpenableSnapshots.shamirKey;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.archive.ArchiveBuilder;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.snapshot.damage.RecordCheck;
import vaultsnapshot.recovery.snapshot.seal.SealKeyUnwrapper;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.support.fakes.SyntheticSnapshot;

/** Changes snapshots as an attacker would, with correct checksums. */
public final class ChangedSnapshotTest {
  private static final String V1 = "logical/6f46ce53-a2d3-29dd-d83e-2e506389f13a/";

  @Test
  void recomputedChecksumsAreRefused() throws Exception {
    SealedSnapshot changed = sealed(change(entries -> entries.remove(V1 + "x"), false));
    assertThatThrownBy(() -> changed.unseal(SealKeyUnwrapper.of(shamirKey())))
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
    try (OpenSnapshot intact =
        sealed(change(entries -> {}, true)).unseal(SealKeyUnwrapper.of(shamirKey()))) {
      assertThat(OpenableSnapshots.secret(intact, "old/x").data().isEmpty()).isFalse();
    }
    try (OpenSnapshot changed =
        sealed(change(change, true)).unseal(SealKeyUnwrapper.of(shamirKey()))) {
      assertThatThrownBy(() -> OpenableSnapshots.secret(changed, "old/x"))
          .isInstanceOf(DamagedArchiveException.class)
          .hasMessageContaining(V1 + "x");
      assertThatThrownBy(RecordCheck.of(changed)::requireIntact)
          .isInstanceOf(DamagedArchiveException.class);
    }
  }

  /** Returns {@code snapshot.snap} with changed entries and correct checksums. */
  public static byte[] change(Consumer<SortedMap<String, byte[]>> change, boolean sealAgain)
      throws IOException, GeneralSecurityException {
    SortedMap<String, byte[]> entries = new TreeMap<>();
    byte[] sealedSums;
    try (EntryReader reader = new EntryReader(new ByteArrayInputStream(read("snapshot.snap")))) {
      while (reader.next("")) {
        entries.put(reader.key(), reader.value());
      }
      reader.archive().readSums();
      sealedSums = reader.archive().readSealedSums();
    }
    change.accept(entries);
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    for (var entry : entries.entrySet()) {
      state.writeBytes(SyntheticSnapshot.entry(entry.getKey().getBytes(UTF_8), entry.getValue()));
    }
    ArchiveBuilder archive = new ArchiveBuilder().state(state.toByteArray());
    byte[] sums = archive.text(ArchiveBuilder.SUMS).getBytes(UTF_8);
    return archive.sealed(sealAgain ? seal(sums) : sealedSums).build();
  }

  private static byte[] seal(byte[] sums) throws IOException, GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        new SecretKeySpec(shamirKey(), "AES"),
        new GCMParameterSpec(128, new byte[12]));
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    ByteArrayOutputStream ciphertext = new ByteArrayOutputStream();
    ciphertext.write(new byte[12]);
    ciphertext.write(cipher.doFinal(sums));
    SyntheticSnapshot.field(message, 1, ciphertext.toByteArray());
    return message.toByteArray();
  }
}
