package vaultsnapshot.recovery.snapshot.origin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.support.Repository;

final class TestedVersionsTest {
  private static final Pattern NUMBER = Pattern.compile("\\d+\\.\\d+");

  @Test
  void listHasTheServersAndRecordingsOfTheTests() throws IOException {
    Set<String> used = new HashSet<>();
    for (String name : List.of("openbao.txt", "vault.txt", "old-vault.txt", "old-openbao.txt")) {
      used.add(minor(Files.readAllLines(Repository.file("tools/requirements/" + name)).getFirst()));
    }
    try (Stream<Path> files = Files.walk(Repository.file("src/test/resources"))) {
      files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("(vault|openbao)-\\d.*"))
          .forEach(name -> used.add(minor(name)));
    }

    assertThat(TestedVersions.ALL).map(Object::toString).containsExactlyInAnyOrderElementsOf(used);
  }

  @Test
  void pageHasTheSameList() throws IOException {
    Stream<String> rows =
        Files.readAllLines(Repository.file("docs/reference/versions.md")).stream()
            .filter(line -> line.matches("\\| (Vault|OpenBao) \\d.*"))
            .map(TestedVersionsTest::minor);

    assertThat(rows).isEqualTo(TestedVersions.ALL.stream().map(Object::toString).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "false, 1.4.2, false",
    "false, 1.20.0, false",
    "false, 2.0.19+ent, false",
    "false, 2.1.0-rc1, true",
    "false, 2.7.0, true",
    "true, 2.1.0, false",
    "true, 2.7.10, false",
    "true, 2.8.0, true",
    "true, 2.10.0, true",
    "true, 3.0.0, true"
  })
  void onlyANewerMinorVersionOfItsProductIsUntested(boolean openBao, String number, boolean newer) {
    ServerVersion version = new ServerVersion(openBao, Optional.of(Version.parse(number)));

    assertThat(TestedVersions.isNewerThanTested(version)).isEqualTo(newer);
  }

  private static String minor(String text) {
    return (text.matches("(?i).*openbao.*") ? "OpenBao " : "Vault ")
        + NUMBER.matcher(text).results().findFirst().orElseThrow().group();
  }
}
