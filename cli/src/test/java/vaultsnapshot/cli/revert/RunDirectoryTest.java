package vaultsnapshot.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

final class RunDirectoryTest {
  @Test
  void snapshotStopsBeforeItExceedsItsRoom() throws IOException {
    ByteArrayOutputStream disk = new ByteArrayOutputStream();
    try (OutputStream file = RunDirectory.limitSize(disk, 10)) {
      file.write(new byte[10]);
      assertThatThrownBy(() -> file.write(new byte[1]))
          .hasMessageContaining("nearly fill the disk");
    }
    assertThat(disk.size()).isEqualTo(10);
  }
}
