package vaultsnapshot.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import vaultsnapshot.support.servers.InstalledTools;

/** A committed file that code generates. {@code -Dgolden=update} writes it again. */
public final class GoldenFile {
  private GoldenFile() {}

  public static Path of(String path) {
    return InstalledTools.projectFolder().resolve(path);
  }

  public static void assertMatches(String path, String generated) throws IOException {
    if ("update".equals(System.getProperty("golden"))) {
      Files.writeString(of(path), generated);
    }
    assertThat(Files.readString(of(path)))
        .as("%s is outdated. Run this test with -Dgolden=update", path)
        .isEqualTo(generated);
  }
}
