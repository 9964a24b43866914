package vaultsnapshot.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class UsageCommandTest {
  private final TestCommandLine cli = new TestCommandLine(Map.of());

  @Test
  void enginesFoldersAndLeasesAreCounted() {
    List<String> keys =
        OpenableSnapshots.json("namespaces-shares.json").getAsJsonArray("keys").asList().stream()
            .map(JsonElement::getAsString)
            .toList();
    cli.run(keys, "usage", OpenableSnapshots.file("namespaces.snap").toString());
    assertThat(cli.out().lines())
        .as(cli.err())
        .contains(" 6.9 kB       11  pki/ (pki)", "1.3 kB        1  auth/userpass/login/u/")
        .anyMatch(line -> line.endsWith(" 2  plain/child/kv/in/"))
        .anyMatch(line -> line.endsWith("own/settings of the cluster"));

    cli.run(keys, "usage", OpenableSnapshots.file("namespaces.snap").toString(), "--json");
    JsonObject json = Json.parseObject(cli.out()).orElseThrow();
    assertThat(Json.objects(json, "parts")).hasSizeGreaterThan(10);
    assertThat(json.get("leases").toString())
        .matches(
            "\\[\\{\"name\":\"auth/userpass/login/u/\",\"entries\":1,\"sizeBytes\":1[23]\\d\\d}]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"usage", "verify"})
  void secondSnapshotIsNotIgnored(String command) {
    String file = OpenableSnapshots.file("snapshot.snap").toString();
    assertThat(cli.run(List.of(), command, "other.snap", "--snapshot", file))
        .isEqualTo(ExitCode.USAGE);
    assertThat(cli.err()).contains("Specify only one");
  }

  @Test
  void enginesHaveNoNamesWithoutKeys() {
    String file = OpenableSnapshots.file("vault-1.15.3.snap").toString();
    cli.run(List.of(), "usage", "--snapshot", file, "--without-keys");
    assertThat(cli.out())
        .as(cli.err())
        .containsPattern("17  engine 3d244db4-56c3-4629-cde6-61a54a7ffb4a\n")
        .doesNotContain("secret/");
  }
}
