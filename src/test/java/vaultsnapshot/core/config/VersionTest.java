package vaultsnapshot.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Repository;

final class VersionTest {
  @Test
  void versionEqualsTheOneInThePom() throws IOException {
    assertThat(Files.readString(Repository.file("parent/pom.xml")))
        .contains("<revision>" + Version.NUMBER + "</revision>");
  }
}
