package vaultsnapshot.recovery.snapshot.origin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class SnapshotOriginTest {
  @ParameterizedTest
  @CsvSource({
    "snapshot.snap, shamir, ''",
    "static.snap, static, 2026-12",
    "awskms.snap, awskms,"
        + " arn:aws:kms:eu-central-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab"
  })
  void sealIsReadWithoutKeys(String file, String type, String keyId) throws IOException {
    byte[] archive = OpenableSnapshots.read(file);
    SnapshotOrigin origin = new SnapshotOrigin();
    ArchiveVerifier.verify(new ByteArrayInputStream(archive), origin);
    assertThat(origin.seal()).extracting(Seal::type, Seal::keyId).containsExactly(type, keyId);
    assertThat(origin.engineUuids()).isNotEmpty().allMatch(id -> id.matches("[0-9a-f-]{36}"));
    assertThat(SnapshotOrigin.fromArchiveStart(new ByteArrayInputStream(archive)).seal())
        .isEqualTo(origin.seal());
  }

  @ParameterizedTest
  @CsvSource({
    "awskms, arn:aws:kms:eu-west-1:111122223333:key/mrk-1234, true",
    "awskms, arn:aws:kms:eu-central-1:111122223333:key/5678, false",
    "awskms, arn:aws:kms:eu-central-1:999999999999:key/mrk-1234, false",
    "awskms, arn:aws:kms:eu-central-1:111122223333:alias/mrk-1234, false",
    "shamir, '', false"
  })
  void sameAwsKeyDiffersOnlyInItsRegion(String type, String keyId, boolean same) {
    Seal key = sealWithKey("awskms", "arn:aws:kms:eu-central-1:111122223333:key/mrk-1234");
    assertThat(key.hasSameTypeAndKeyName(sealWithKey(type, keyId))).isEqualTo(same);
  }

  @Test
  void anotherVersionOfAGoogleKeyIsTheSameKey() {
    assertThat(
            sealWithKey("gcpckms", "keys/vault/cryptoKeyVersions/1")
                .hasSameTypeAndKeyName(sealWithKey("gcpckms", "keys/vault/cryptoKeyVersions/2")))
        .isTrue();
  }

  private static Seal sealWithKey(String type, String keyId) {
    return new Seal(type, keyId, ByteBuffer.allocate(0));
  }
}
