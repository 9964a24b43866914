package vaultsnapshot.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ServerVersionTest {
  @Test
  void snapshotShowsItsServer() throws Exception {
    assertThat(ServerVersion.of(OpenableSnapshots.openBao())).hasToString("OpenBao 2.7.2");
    assertThat(ServerVersion.of(OpenableSnapshots.vault())).hasToString("Vault 1.15.3");
  }

  @Test
  void newerServerOfTheSameProductIsRefused() throws Exception {
    ServerVersion old = new ServerVersion(true, Optional.of(Version.parse("2.6.10")));
    assertThatThrownBy(() -> old.requireReadable(OpenableSnapshots.openBao()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("from OpenBao 2.7.2, and the cluster runs OpenBao 2.6.10");
    new ServerVersion(true, Optional.of(Version.parse("2.7.10")))
        .requireReadable(OpenableSnapshots.openBao());
    old.requireReadable(OpenableSnapshots.vault());
  }
}
