package vaultsnapshot.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ServerVersionTest {
  @Test
  void snapshotShowsItsServer() throws Exception {
    assertThat(ServerVersion.of(OpenableSnapshots.openBao())).hasToString("OpenBao 2.7.2");
    assertThat(ServerVersion.of(OpenableSnapshots.vault())).hasToString("Vault 1.15.3");
  }

  @Test
  void onlyReleasesOfTheSameProductAreCompared() throws Exception {
    ServerVersion openBao = ServerVersion.of(OpenableSnapshots.openBao());
    assertThat(openBao.reporting("2.6.10").isOlderThan(openBao)).isTrue();
    assertThat(openBao.reporting("2.7.10").isOlderThan(openBao)).isFalse();
    assertThat(openBao.reporting("2.7.2+hsm").isOlderThan(openBao)).isFalse();
    assertThat(ServerVersion.of(OpenableSnapshots.vault()).isOlderThan(openBao)).isFalse();
  }

  @Test
  void hiddenVersionChangesNothing() throws Exception {
    ServerVersion stored = ServerVersion.of(OpenableSnapshots.openBao());
    assertThat(stored.reporting("")).isEqualTo(stored);
  }
}
