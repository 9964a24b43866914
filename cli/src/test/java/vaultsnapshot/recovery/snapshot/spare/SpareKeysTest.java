package vaultsnapshot.recovery.snapshot.spare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.read;
import static vaultsnapshot.support.snapshots.OpenableSnapshots.sealed;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DecryptionScan;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.seal.ShamirShares;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class SpareKeysTest {
  /** Users have such files. Never record this one again: add another for a new format. */
  private static final String RECORDED =
      new String(read("awskms-spare-key.json"), StandardCharsets.UTF_8);

  private static final List<byte[]> SHARES =
      Json.textList(OpenableSnapshots.json("awskms-keys.json"), "recovery_keys_base64").stream()
          .map(OpenableSnapshots::decode)
          .toList();

  @Test
  void recordedSpareKeyOpensItsSnapshot() throws IOException {
    try (UnsealedSnapshot opened = spares(RECORDED).unseal(SHARES)) {
      assertThat(DecryptionScan.of(opened)).isEqualTo(DecryptionScan.of(withKms()));
      assertThat(opened.keyMaterial().rootKeyJson())
          .isEqualTo(withKms().keyMaterial().rootKeyJson());
      assertThat(opened.isAuthentic()).isFalse();
      assertThatThrownBy(() -> opened.sealKeys().encrypt(new byte[1]))
          .hasMessageContaining("requires the KMS key");
    }
  }

  @Test
  void newSpareKeysShareNoSaltAndShowNoKey() throws IOException {
    try (SpareKeyMaker maker = new SpareKeyMaker(withKms())) {
      SpareKey one = maker.make(SHARES, Instant.EPOCH);
      assertThat(one.salt()).isNotEqualTo(maker.make(SHARES, Instant.EPOCH).salt());
      assertThat(one.toJson())
          .doesNotContain(
              new String(withKms().keyMaterial().rootKeyJson(), 2, 40, StandardCharsets.US_ASCII));
      assertThatThrownBy(() -> maker.make(SHARES.subList(0, 1), Instant.EPOCH))
          .isInstanceOf(WrongKeyException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "createdAt",
        "kmsKeyArn",
        "kmsCiphertext",
        "threshold",
        "rootKeyEntrySha256",
        "recoveryKeyEntrySha256",
        "salt",
        "encryptedRootKey"
      })
  void eachFieldIsAuthenticated(String field) throws IOException {
    JsonObject json = Json.parseObject(RECORDED).orElseThrow();
    if (field.equals("threshold")) {
      json.addProperty(field, 7);
    } else {
      String old = json.get(field).getAsString();
      json.addProperty(field, old.replaceFirst("\\d", old.matches("\\D*7.*") ? "8" : "7"));
    }
    byte[] recoveryKey = ShamirShares.combine(SHARES);
    assertThat(SpareKeyCipher.decrypt(SpareKey.fromJson("", RECORDED), recoveryKey)).isPresent();
    assertThat(SpareKeyCipher.decrypt(SpareKey.fromJson("", json.toString()), recoveryKey))
        .isEmpty();
  }

  @Test
  void bothSealedMessagesMustNameTheKey() throws IOException {
    List<SpareKey> spare = List.of(SpareKey.fromJson("", RECORDED));
    assertThat(
            new SpareKeys(sealed(OpenableSnapshots.withOtherKmsKey(false, false)), spare).isEmpty())
        .isFalse();
    assertThat(
            new SpareKeys(sealed(OpenableSnapshots.withOtherKmsKey(true, false)), spare).isEmpty())
        .isTrue();
    assertThat(
            new SpareKeys(sealed(OpenableSnapshots.withOtherKmsKey(false, true)), spare).isEmpty())
        .isTrue();
  }

  @Test
  void noneIsMadeFromASnapshotWithTwoKmsKeys() throws IOException {
    UnsealedSnapshot opened = withKms();
    opened
        .rawCoreEntries()
        .compute(
            SealFingerprint.RECOVERY_KEY_PATH,
            (_, stored) -> OpenableSnapshots.otherAccount(stored, true));

    assertThatThrownBy(() -> new SpareKeyMaker(opened)).hasMessageContaining("two KMS keys");
  }

  @Test
  void kmsIsTestedWithTheCiphertextInTheSpareKey() throws IOException {
    assertThat(spares(RECORDED).kmsWorks(OpenableSnapshots::decryptWithKms)).isTrue();
    assertThat(spares(RECORDED).kmsWorks(SealCipher.unavailable())).isFalse();
  }

  private static SpareKeys spares(String json) throws IOException {
    return new SpareKeys(sealed(read("awskms.snap")), List.of(SpareKey.fromJson("file", json)));
  }

  private static UnsealedSnapshot withKms() throws IOException {
    return sealed(read("awskms.snap")).unseal(OpenableSnapshots::decryptWithKms);
  }
}
