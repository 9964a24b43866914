package vaultsnapshot.recovery.snapshot.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Authenticity;
import vaultsnapshot.recovery.snapshot.KeyMaterial;
import vaultsnapshot.recovery.snapshot.MountTables;
import vaultsnapshot.recovery.snapshot.OtherClusterException;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;
import vaultsnapshot.recovery.snapshot.origin.Provenance.Origin;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.Rewrites;

final class ProvenanceTest {
  private final UnsealedSnapshot production = OpenableSnapshots.openBao();
  private final UnsealedSnapshot beforeCopy = OpenableSnapshots.incident("before");
  private final UnsealedSnapshot staging = Rewrites.open(production, beforeCopy, Purpose.TEST_COPY);

  ProvenanceTest() throws IOException {}

  @Test
  void movedClusterOwnsItsEarlierSnapshots() throws IOException {
    Provenance earlier =
        Provenance.of(production, Rewrites.open(production, beforeCopy, Purpose.MOVE));

    assertThat(earlier.origin()).isEqualTo(Origin.RUNNING_CLUSTER);
    assertThat(earlier.isTrustedForMerge()).isTrue();
  }

  @Test
  void copyOwnsItsBackupFromBeforeTheRestore() throws IOException {
    Provenance backup = Provenance.of(beforeCopy, staging);

    assertThat(staging.keyring().sharesKeyWith(beforeCopy.keyring())).isFalse();
    assertThat(backup.origin()).isEqualTo(Origin.RUNNING_CLUSTER);
    assertThat(backup.isTrustedForMerge()).isTrue();
  }

  @Test
  void sharedSealKeyAloneAllowsNoPause() throws IOException {
    UnsealedSnapshot neighbor = withId(beforeCopy, "neighbor");

    assertThat(Provenance.of(neighbor, staging).origin()).isEqualTo(Origin.RUNNING_CLUSTER);
    assertThat(Provenance.of(neighbor, staging).isTrustedForMerge()).isFalse();
  }

  @Test
  void trustRunsFromTheSourceToItsCopy() throws IOException {
    assertThat(Provenance.of(production, staging).origin()).isEqualTo(Origin.COPY_SOURCE);
    assertThat(Provenance.of(production, staging).isTrustedForMerge()).isTrue();
    assertThat(Provenance.of(staging, production).origin()).isEqualTo(Origin.UNRELATED);
  }

  @Test
  void unauthenticSnapshotIsNotTheSources() throws IOException {
    UnsealedSnapshot unchecked = with(production, production.keyMaterial(), Authenticity.UNCHECKED);

    assertThat(Provenance.of(unchecked, staging).origin()).isEqualTo(Origin.UNRELATED);
  }

  @Test
  void clusterIdProvesNothing() throws IOException {
    Provenance forged =
        Provenance.of(withId(staging, production.clusterId().orElseThrow()), production);

    assertThat(forged.hasSameIdButOtherKeys()).isTrue();
    assertThat(forged.isTrustedForMerge()).isFalse();
    assertThat(Provenance.of(staging, production).hasSameIdButOtherKeys()).isFalse();
  }

  /** A forged spare key can open one keyring, while the snapshot has another stored root key. */
  @Test
  void copiedRootKeyEntryProvesNothing() throws IOException {
    KeyMaterial mixed =
        new KeyMaterial(
            production.sealKeys(), staging.keyMaterial().rootKeyJson(), staging.keyring());

    assertThat(Provenance.of(with(staging, mixed, Authenticity.UNCHECKED), production).origin())
        .isEqualTo(Origin.UNRELATED);
  }

  @Test
  void secondSealKeyCountsOnlyInTheClusterThatHasIt() throws IOException {
    UnsealedSnapshot twoKeys =
        with(production, production.keyMaterial(), Authenticity.TWO_SEAL_KEYS);
    UnsealedSnapshot moved = Rewrites.open(production, beforeCopy, Purpose.MOVE);

    assertThat(Provenance.of(twoKeys, production).isAuthentic()).isTrue();
    assertThat(Provenance.of(twoKeys, moved).isAuthentic()).isFalse();
  }

  @Test
  void keyringThatDecryptsNoMountTableOpensNothing() throws IOException {
    SealedSnapshot withoutTables =
        OpenableSnapshots.sealed(
            new CraftedSnapshot(production)
                .without(MountTables.TABLE_KEYS.toArray(String[]::new))
                .archive());

    assertThatThrownBy(() -> withoutTables.unsealWithKeysOf(production))
        .hasMessageContaining("its mount table (core/mounts) is missing");
    assertThatThrownBy(() -> withoutTables.unsealWithKeysOf(staging))
        .isInstanceOf(OtherClusterException.class);
  }

  private static UnsealedSnapshot withId(UnsealedSnapshot snapshot, String id) throws IOException {
    return new CraftedSnapshot(snapshot)
        .with(UnsealedSnapshot.CLUSTER_INFO_KEY, Json.of("id", id))
        .open();
  }

  private static UnsealedSnapshot with(
      UnsealedSnapshot snapshot, KeyMaterial keys, Authenticity authenticity) {
    return new UnsealedSnapshot(snapshot.archive(), snapshot.rawCoreEntries(), keys, authenticity);
  }
}
