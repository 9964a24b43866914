package vaultsnapshot.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.support.servers.InstalledTools;

final class SamConfigTest {
  private static final String TABLE = "[default.deploy.parameters]\n";
  private static final String ARN = "arn:aws:secretsmanager:eu-west-1:111122223333:secret:s-a1B2c3";
  private static final List<String> FORMS =
      List.of(
          "[\"A=1\", 'B=\"x y\"']",
          "[ # first\n  \"A=0\", \"A=1\", # ] \"C=2\"\n  \"B='x y'\" # last\n]",
          "\"A=\\\"1\\\" B=\\\"x y\\\"\"",
          "'ParameterKey=A,ParameterValue=1 ParameterKey=B,ParameterValue=\"x y\"'",
          "\"\"\"\nA=1 \\\n  B=\"x\\u0020y\"\"\"\"",
          "['''A=1 B=\"x y\"''',]");

  @TempDir private Path folder;

  @Test
  void onlyTheValueChanges() throws IOException {
    for (String text : List.of(sample(), sample().replace("\n", "\r\n"), sample().strip())) {
      assertThat(config(text).withParameter("ClusterName", "eu").text())
          .isEqualTo(text.replace("ClusterName=production", "ClusterName=eu"));
    }
  }

  @Test
  void newEnvironmentIsDeployedLikeTheFirst() throws IOException {
    assertThat(
            config(sample())
                .in("eu")
                .withSetting("region", "eu-west-1")
                .withParameter("A", "1")
                .text())
        .isEqualTo(
            sample()
                + """

                [eu.global.parameters]
                region = "eu-west-1"

                [eu.deploy.parameters]
                parameter_overrides = [
                  "A=1",
                ]
                capabilities = "CAPABILITY_IAM"
                resolve_s3 = true
                template_file = ".aws-sam/build/template.yaml"
                """);
  }

  @Test
  void emptySettingIsFilledIn() throws IOException {
    assertThat(
            config(TABLE + "region = ''")
                .withSetting("region", "a")
                .withSetting("region", "b")
                .text())
        .isEqualTo(TABLE + "region = \"a\"");
  }

  @Test
  void settingsOfDeployComeFirst() throws IOException {
    SamConfig config =
        config(
            "[ 'default' . global.parameters ]\nregion='a'\nprofile='p'\n"
                + TABLE
                + "\"region\" = \"b\"");
    assertThat(AwsAccount.of(config)).isEqualTo(new AwsAccount("b", Optional.of("p")));
  }

  @Test
  void randomChangesKeepAllElseInEachFormThatSamReads() throws IOException {
    Random random = new Random(1);
    for (int run = 0; run < 120; run++) {
      String text =
          TABLE
              + "parameter_overrides = "
              + FORMS.get(run % FORMS.size())
              + " # end\n[other.deploy.parameters]\nparameter_overrides = 'A=7'";
      SamConfig config = config(text);
      Map<String, String> expected = new HashMap<>(Map.of("A", "1", "B", "x y"));
      for (int change = 0; change < 4; change++) {
        assertThat(config.parameters()).as(config.text()).isEqualTo(expected);
        String name = "" + "ABCD".charAt(random.nextInt(4));
        String value = "v" + "#,]$'=[".charAt(random.nextInt(7)) + random.nextInt(9);
        expected.put(name, value);
        config = config.withParameter(name, value);
      }
      assertThat(config.in("other").parameters()).isEqualTo(Map.of("A", "7"));
      assertThat(config.text())
          .contains(
              text.lines()
                  .filter(line -> line.contains("# "))
                  .map(line -> line.substring(line.indexOf("# ")))
                  .toList());
    }
  }

  @Test
  void damagedFilesAreReadOrRefused() throws IOException {
    Random random = new Random(2);
    String signs = "\"'[]{}=,.#\\\n\r u";
    String sample = sample();
    for (int run = 0; run < 500; run++) {
      StringBuilder text = new StringBuilder(sample);
      for (int change = random.nextInt(3); change >= 0; change--) {
        int at = random.nextInt(text.length());
        text.replace(
            at, at + random.nextInt(20), "" + signs.charAt(random.nextInt(signs.length())));
      }
      try {
        assertThat(config(text.toString()).withParameter("New", "1").parameters())
            .as("%s", text)
            .containsEntry("New", "1");
      } catch (InvalidInputException refused) {
        assertThat(refused).hasMessageContaining("line ");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "parameter_overrides = [\"A=1\" \"B=2\"]",
        "parameter_overrides = [\"A=1\",",
        "parameter_overrides = \"A=1",
        "parameter_overrides = \"file://values.yaml\"",
        "parameter_overrides = {A = 1}",
        "parameter_overrides",
        "[default.deploy.parameters]"
      })
  void refusalNamesTheLine(String line) {
    assertThatThrownBy(() -> config(TABLE + line).parameters())
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("line 2 ");
  }

  @Test
  void writingKeepsLinksAndPermissions() throws IOException {
    Path real = Files.writeString(folder.resolve("real"), sample(), StandardCharsets.UTF_16);
    Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("rw-r-----"));
    SamConfig.read(Files.createSymbolicLink(folder.resolve("link"), real)).write();
    assertThat(real).hasContent(sample());
    assertThat(Files.getPosixFilePermissions(real))
        .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    assertThat(folder.toFile().list()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "production, , default",
    "staging, , staging",
    "eu.1, , eu-1",
    "production, copy, copy"
  })
  void clusterGetsItsOwnEnvironment(String cluster, String given, String expected)
      throws IOException {
    assertThat(choose(usedByProduction(), cluster, given)).isEqualTo(expected);
    assertThat(choose(sample(), cluster, null)).isEqualTo("default");
  }

  @Test
  void anotherClustersEnvironmentOrStackIsRefused() throws IOException {
    String used = usedByProduction();
    assertThatThrownBy(() -> choose(used, "eu", "default"))
        .hasMessageContaining("belongs to another cluster");
    assertThatThrownBy(() ->
            choose(
                used.replace("\"vault-snapshot-staging\"", "\"vault-snapshot\""), "staging", null))
        .hasMessageContaining("belongs to another cluster");
  }

  private String choose(String text, String cluster, String given) throws IOException {
    Path file = Files.writeString(folder.resolve("samconfig.toml"), text);
    return new SetupRequest(cluster, "snapshot", file, Optional.ofNullable(given), Map.of())
        .readConfig()
        .environment();
  }

  private static String usedByProduction() throws IOException {
    return config(sample()).withParameter(SamConfig.SECRET, ARN).text();
  }

  private static SamConfig config(String text) throws InvalidInputException {
    return new SamConfig(Path.of("samconfig.toml"), new Toml("samconfig.toml", text), "default");
  }

  private static String sample() throws IOException {
    return Files.readString(InstalledTools.projectFolder().resolve("samconfig.toml"));
  }
}
