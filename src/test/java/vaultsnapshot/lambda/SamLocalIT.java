package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.BridgeRelay;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.Relay;

/** Builds the function with SAM CLI and invokes it in the container of the java25 runtime. */
@Tag("docker")
final class SamLocalIT {
  private static final Path PROJECT = InstalledTools.projectFolder();

  @TempDir private Path folder;

  @Test
  void builtFunctionStoresASnapshot() throws Exception {
    sam("build", "--build-dir", folder.resolve("build").toString());
    declareJavaOptions(folder.resolve("build/template.yaml"));
    InetAddress gateway = BridgeRelay.gateway().orElseThrow();
    PreparedCluster cluster = PreparedCluster.shared();
    try (Relay vault = BridgeRelay.start(gateway, cluster.openBao().leader().address());
        Relay aws = BridgeRelay.start(gateway, LocalAws.shared().endpoint())) {
      JsonObject secret = cluster.secret();
      secret.addProperty("tls_server_name", "localhost");
      FunctionSetup deployment = FunctionSetup.create(secret);

      String answer =
          sam(
              "local",
              "invoke",
              "SnapshotFunction",
              "--template",
              folder.resolve("build/template.yaml").toString(),
              "--event",
              PROJECT.resolve("events/manual.json").toString(),
              "--env-vars",
              variables(deployment, vault.address(), aws.address()).toString(),
              "--skip-pull-image");

      JsonObject receipt = Json.object(answer.strip().lines().toList().getLast()).orElseThrow();
      assertThat(receipt.get("status").getAsString()).isEqualTo("stored");
      assertThat(deployment.keys()).contains(receipt.get("key").getAsString());
    }
  }

  /** SAM passes only the variables that the template declares. */
  private static void declareJavaOptions(Path template) throws IOException {
    String declared =
        Files.readString(template)
            .replaceFirst("( +)CLUSTER_NAME:", "$1JAVA_TOOL_OPTIONS: ''\n$1CLUSTER_NAME:");
    assertThat(declared).contains("JAVA_TOOL_OPTIONS");
    Files.writeString(template, declared);
  }

  /** The local endpoints travel as Java properties. */
  private Path variables(FunctionSetup deployment, URI vault, URI aws) throws IOException {
    String endpoint = aws.toString().replace("https:", "http:");
    Map<String, String> variables = new HashMap<>(deployment.environment());
    variables.put("VAULT_ADDR", vault.toString());
    variables.put(
        "JAVA_TOOL_OPTIONS",
        String.join(
            " ",
            "--enable-native-access=ALL-UNNAMED",
            "-Daws.endpointUrlS3=" + endpoint,
            "-Daws.endpointUrlSecretsManager=" + endpoint,
            "-Daws.region=" + LocalAws.REGION,
            "-Daws.accessKeyId=test",
            "-Daws.secretAccessKey=test"));
    return Files.writeString(
        folder.resolve("env.json"), new Gson().toJson(Map.of("SnapshotFunction", variables)));
  }

  /** Returns what SAM CLI writes to standard output. */
  private String sam(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of(InstalledTools.samPython().toString(), "-m", "samcli"));
    command.addAll(List.of(arguments));
    Path errors = folder.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(PROJECT.toFile()).redirectError(errors.toFile());
    builder.environment().put("SAM_CLI_TELEMETRY", "0");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(Files.readString(errors)).isZero();
    return output;
  }
}
