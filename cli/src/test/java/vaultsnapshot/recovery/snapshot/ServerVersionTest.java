package vaultsnapshot.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class ServerVersionTest {
  @Test
  void snapshotShowsItsServer() throws Exception {
    assertThat(ServerVersion.lastInstalled(OpenableSnapshots.openBao()))
        .hasToString("OpenBao 2.7.2");
    assertThat(ServerVersion.lastInstalled(OpenableSnapshots.vault())).hasToString("Vault 1.15.3");
  }

  @Test
  void onlyReleasesOfTheSameProductAreCompared() throws Exception {
    ServerVersion openBao = ServerVersion.lastInstalled(OpenableSnapshots.openBao());
    assertThat(openBao.withNumber("2.6.10").isOlderThan(openBao)).isTrue();
    assertThat(openBao.withNumber("2.7.10").isOlderThan(openBao)).isFalse();
    assertThat(openBao.withNumber("2.7.2+hsm").isOlderThan(openBao)).isFalse();
    assertThat(ServerVersion.lastInstalled(OpenableSnapshots.vault()).isOlderThan(openBao))
        .isFalse();
  }

  /** Vault 1.15 has the same entries as OpenBao 2.0. The others are only in Vault 2.0. */
  @ParameterizedTest
  @CsvSource({
    "sys/policy/web, OpenBao 2.0.1",
    "core/raft/autopilot/state, Vault 2.0.1",
    "sys/policy/default-ceiling, Vault 2.0.1"
  })
  void bothProductsHaveAVersion20(String entry, String expected) throws Exception {
    CraftedSnapshot snapshot =
        CraftedSnapshot.ofVault().withVersion("2.0.1").with(entry, Json.of());
    SnapshotOrigin verified = new SnapshotOrigin();
    ArchiveVerifier.verify(new ByteArrayInputStream(snapshot.archive()), verified);

    assertThat(ServerVersion.lastInstalled(snapshot.open())).hasToString(expected);
    assertThat(snapshot.origin().highestVersionRun()).hasToString(expected);
    assertThat(verified.highestVersionRun()).hasToString(expected);
  }

  @Test
  void hiddenVersionChangesNothing() throws Exception {
    ServerVersion stored = ServerVersion.lastInstalled(OpenableSnapshots.openBao());
    assertThat(stored.withNumber("")).isEqualTo(stored);
  }
}
