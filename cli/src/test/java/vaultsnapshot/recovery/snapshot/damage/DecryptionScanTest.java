package vaultsnapshot.recovery.snapshot.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvPathCipher;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class DecryptionScanTest {
  private static final byte[] GARBAGE = "not encrypted".getBytes(StandardCharsets.UTF_8);
  private static final String LEASE = "sys/expire/id/database/creds/app/1";

  private static List<DamagedRecord> damaged(CraftedSnapshot snapshot) throws IOException {
    return DecryptionScan.of(snapshot.open()).damagedRecords();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sys/uiconfig_plaintext",
        "raftchunking/1/0",
        "core/unseal-keys-backup",
        "logical/unmounted/a",
        "namespaces/unlisted/sys/policy/a"
      })
  void someRecordsMayBePlain(String key) throws IOException {
    assertThat(damaged(CraftedSnapshot.ofOpenBao().withPlain(key, GARBAGE))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "core/mounts",
        "core/audit",
        "core/namespaces/a",
        "sys/token/salt",
        "sys/policy/default",
        "sys/policy/response-wrapping",
        "sys/quotas/rate-limit/a"
      })
  void sharedRecordsCanSealTheCluster(String key) throws IOException {
    assertThat(damaged(CraftedSnapshot.ofVault().withPlain(key, GARBAGE)))
        .extracting(DamagedRecord::risk)
        .containsExactly(DamagedRecord.ServerRisk.MAY_SEAL_CLUSTER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"9.0.0", "1.19.0+ent"})
  void unknownServersMayUseAnotherFormat(String version) throws IOException {
    CraftedSnapshot snapshot =
        CraftedSnapshot.ofVault().withVersion(version).withPlain(LEASE, GARBAGE);

    assertThat(DecryptionScan.of(snapshot.open()).uncheckedCount()).isOne();
    assertThat(damaged(snapshot)).isEmpty();
    assertThat(damaged(snapshot.withPlain(LEASE, new byte[64]))).hasSize(1);
  }

  @Test
  void recordThatDiffersFromTheCheckedSnapshotIsDecrypted() throws IOException {
    CraftedSnapshot snapshot = CraftedSnapshot.ofVault().with(LEASE, new JsonObject());
    UnsealedSnapshot intact = snapshot.open();
    UnsealedSnapshot damaged = snapshot.withPlain(LEASE, new byte[64]).open();

    assertThat(DecryptionScan.findDamage(intact, intact)).isEmpty();
    assertThat(DecryptionScan.findDamage(damaged, intact))
        .extracting(DamagedRecord::storageKey)
        .containsExactly(LEASE);
  }

  @Test
  void damageThatTwoSnapshotsShareIsFoundInBoth() throws IOException {
    UnsealedSnapshot damaged =
        CraftedSnapshot.ofVault()
            .withPlain("core/audit", new byte[64])
            .withPlain(LEASE, new byte[64])
            .open();
    DamagedRecords first = DamagedRecords.findInSnapshot(damaged);

    assertThat(first.records()).hasSize(2);
    assertThat(DamagedRecords.findInSnapshot(damaged, first.filteredView(damaged)))
        .isEqualTo(first);
  }

  @Test
  void deletedNamespaceLosesItsKeyringFirst() throws IOException {
    CraftedSnapshot snapshot =
        CraftedSnapshot.ofOpenBao()
            .with("core/namespaces/a", Json.of("uuid", "a", "path", "gone/", "tainted", true));
    for (String key : List.of("core/mounts/b", "core/namespaces/c", "sys/policy/default")) {
      snapshot.withPlain("namespaces/a/" + key, new byte[64]);
    }

    assertThat(damaged(snapshot)).isEmpty();
    assertThat(new SnapshotMounts(snapshot.open()).namespace("gone")).isEmpty();
    assertThat(damaged(snapshot.with("core/namespaces/a", Json.of("uuid", "a", "path", "gone/"))))
        .hasSize(3);
  }

  @Test
  void damagedMountTableIsNotTakenForAnotherCluster() throws IOException {
    SealedSnapshot damaged =
        OpenableSnapshots.sealed(
            CraftedSnapshot.ofVault().withPlain("core/mounts", GARBAGE).archive());

    assertThatThrownBy(() -> damaged.unsealWithKeysOf(OpenableSnapshots.vault()))
        .isInstanceOf(DamagedArchiveException.class);
  }

  @Test
  void lockoutIsNamedWithoutItsRoleId() throws IOException {
    assertThat(
            DamagedRecord.formatList(
                damaged(
                    CraftedSnapshot.ofVault()
                        .withPlain("core/login/lockedUsers/root/a/role-id", new byte[64]))))
        .contains("lockouts")
        .doesNotContain("role-id");
  }

  @Test
  void secretsAreNamedByTheKeysOfTheirMetadata() throws IOException {
    NamespaceReader root = OpenableSnapshots.openBao().namespace("");
    KvMount mount =
        root.mounts().stream()
            .flatMap(each -> KvMount.of(each, root).stream())
            .filter(KvMount::isVersioned)
            .findFirst()
            .orElseThrow();
    KvPathCipher cipher = KvPathCipher.of(root, mount).orElseThrow();
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      String name =
          random
              .ints(1 + random.nextInt(60), ' ', 256)
              .mapToObj(Character::toString)
              .collect(Collectors.joining());
      assertThat(cipher.decryptPath(cipher.storageKeyOf(name))).contains(name);
      assertThat(cipher.decryptPath(mount.secretsPrefix() + name)).isEmpty();
    }
  }
}
