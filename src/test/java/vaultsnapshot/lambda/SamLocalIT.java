package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.SamCli;
import vaultsnapshot.support.snapshots.Verification;

/** Runs the README's commands with SAM CLI and the unchanged template. */
@Tag("docker")
final class SamLocalIT {
  private static final Path PROJECT = Repository.ROOT;

  /** Stands for the project's folder, where a developer's own env.json can be. */
  @TempDir private static Path folder;

  @BeforeAll
  static void build() throws Exception {
    SamCli.run(
        readme("sam build")
            + " --config-file "
            + TerminalText.shellQuote(SampleSamConfig.FILE.toString()),
        PROJECT);
    Files.copy(SampleSamConfig.FILE, folder.resolve("samconfig.toml"));
    for (String name : List.of(".aws-sam", "template.yaml", "env.example.json", "events")) {
      Files.createSymbolicLink(folder.resolve(name), PROJECT.resolve(name));
    }
  }

  @Test
  void builtFunctionsHaveNoCodeThatDecrypts() throws Exception {
    for (String function : List.of("SnapshotFunction", "AuditFunction")) {
      try (Stream<Path> packages =
          Files.list(PROJECT.resolve(".aws-sam/build/" + function + "/vaultsnapshot"))) {
        assertThat(packages.map(path -> path.getFileName().toString()))
            .containsExactlyInAnyOrder("lambda", "core");
      }
    }
  }

  @Test
  void cryptoProviderHasNoSignature() throws Exception {
    try (Stream<Path> files = Files.walk(PROJECT.resolve(".aws-sam/build/SnapshotFunction"))) {
      assertThat(files.map(path -> path.getFileName().toString()))
          .contains("libamazonCorrettoCryptoProvider.so")
          .noneMatch(name -> name.matches(".*\\.(SF|RSA)|.*AmazonCorretto.*\\.jar"));
    }
  }

  @Test
  void builtFunctionsHaveThePinnedCryptoLibraryOfEachProcessor() throws Exception {
    for (String function : List.of("SnapshotFunction", "AuditFunction")) {
      CryptoLibraries.assertBothIn(PROJECT.resolve(".aws-sam/build/" + function));
    }
  }

  @Test
  void missingVariablesAreExplained() throws Exception {
    for (String function : List.of("SnapshotFunction", "AuditFunction")) {
      JsonObject answer = SamCli.invoke("sam local invoke " + function, folder);
      assertThat(answer.get("errorMessage").getAsString())
          .contains("--env-vars", "env.example.json");
    }
  }

  @Test
  void documentedCommandsStoreAVerifiedSnapshot() throws Exception {
    PreparedCluster cluster = PreparedCluster.shared();
    JsonObject secret = cluster.secret();
    secret.addProperty("tls_server_name", "localhost");
    FunctionSetup deployment = FunctionSetup.create(secret);

    SamCli.run(readme("cp env.example.json"), folder);
    JsonObject file = Json.parseObject(Files.readString(folder.resolve("env.json"))).orElseThrow();
    JsonObject variables = file.getAsJsonObject("Parameters");
    variables.addProperty("SNAPSHOT_BUCKET", deployment.bucket());
    variables.addProperty("CREDENTIALS_SECRET", deployment.environment().get("CREDENTIALS_SECRET"));
    SamCli.serverVariables(cluster.openBao().leader().address(), LocalAws.shared())
        .forEach(variables::addProperty);
    Files.writeString(folder.resolve("env.json"), file.toString());
    JsonObject receipt = SamCli.invoke(readme("sam local invoke"), folder);

    assertThat(Json.text(receipt, "status")).as(receipt.toString()).contains("stored");
    assertThat(receipt.get("cryptoProvider").getAsString())
        .startsWith("AmazonCorrettoCryptoProvider");
    String key = receipt.get("key").getAsString();
    assertThat(key).startsWith("local-test/");
    assertThat(Verification.of(deployment.bytes(key)).sha256())
        .isEqualTo(receipt.get("sha256").getAsString());

    JsonObject audit =
        SamCli.invoke(
            Page.read("docs/setup/local.md").command("sam local invoke AuditFunction"), folder);
    assertThat(audit.getAsJsonArray("readBack")).as(audit.toString()).hasSize(1);
    assertThat(deployment.keys())
        .as("a local audit stores no record")
        .containsExactlyInAnyOrder(key, key.replace(".snap", ".json"));
  }

  private static String readme(String start) throws Exception {
    return Page.read("README.md").command(start);
  }
}
