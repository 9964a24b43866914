package vaultsnapshot.recovery.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.ServerVersion;

final class ServerBinaryTest {
  private static final ServerVersion OPENBAO = version(true, "2.7.2");
  private static final ServerVersion VAULT = version(false, "1.15.3");

  @TempDir private Path folder;

  @Test
  void messageSaysWhatToInstall() throws Exception {
    assertThatThrownBy(() -> ServerBinary.find(folder.toString(), OPENBAO))
        .isInstanceOf(ExplainedException.class)
        .hasMessage(
            "Opening a snapshot requires a compatible server binary on this machine. The snapshot comes from OpenBao 2.7.2, but neither 'vault' nor 'bao' is on your PATH. Install OpenBao 2.7.2 or later from https://openbao.org/downloads.");

    Path program = install("bao", "OpenBao v2.6.10 (1234), built 2026-01-01T00:00:00Z");
    assertThatThrownBy(() -> ServerBinary.find(folder.toString(), OPENBAO))
        .isInstanceOf(ExplainedException.class)
        .hasMessageContaining("but %s is OpenBao 2.6.10. Install OpenBao", program);
  }

  @Test
  void productOfTheSnapshotIsPreferred() throws Exception {
    Path bao = install("bao", "OpenBao v2.7.2 (1234)");
    assertThat(ServerBinary.find(folder.toString(), VAULT).program()).isEqualTo(bao);

    Path vault = install("vault", "Vault v1.15.3 (1234), built 2023-11-22T20:59:54Z");
    assertThat(ServerBinary.find(folder.toString(), VAULT).program()).isEqualTo(vault);
    assertThat(ServerBinary.find(folder.toString(), OPENBAO).program()).isEqualTo(bao);

    ServerVersion newer = version(false, "1.16.0");
    assertThat(ServerBinary.find(folder.toString(), newer).program()).isEqualTo(bao);
  }

  /** Other programs have these names too. */
  @Test
  void otherProgramsAreIgnored() throws Exception {
    install("vault", "ansible-vault 2.1");
    assertThatThrownBy(() -> ServerBinary.find("relative:" + folder, VAULT))
        .hasMessageContaining("neither 'vault' nor 'bao' is");
  }

  private static ServerVersion version(boolean openBao, String number) {
    return new ServerVersion(openBao, Optional.of(Version.parse(number)));
  }

  private Path install(String name, String output) throws IOException {
    Path program = folder.resolve(name);
    Files.writeString(program, "#!/bin/sh\necho '" + output + "'\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    return program;
  }
}
