package vaultsnapshot.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;

/** A committed file that code generates. {@code -Dgolden=update} writes it again. */
public final class GoldenFile {
  private GoldenFile() {}

  public static void assertMatches(String path, String generated) throws IOException {
    if ("update".equals(System.getProperty("golden"))) {
      Files.writeString(Repository.file(path), generated);
    }
    assertThat(Files.readString(Repository.file(path)))
        .as("%s is outdated. Run this test with -Dgolden=update", path)
        .isEqualTo(generated);
  }
}
