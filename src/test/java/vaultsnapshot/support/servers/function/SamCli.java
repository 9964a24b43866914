package vaultsnapshot.support.servers.function;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.proxies.BridgeRelay;

/** Runs commands with {@code sam} as users type them, but without their AWS account. */
public final class SamCli {
  private SamCli() {}

  /** Returns the variables with which a function in a container uses the local servers. */
  public static Map<String, String> serverVariables(URI vault, LocalAws aws) throws IOException {
    return Map.of(
        "VAULT_ADDR", BridgeRelay.forContainers(vault).toString(),
        // Lambda's image doesn't know the CA of LocalStack, which also answers without TLS.
        "AWS_ENDPOINT_URL",
            BridgeRelay.forContainers(aws.endpoint()).toString().replace("https:", "http:"),
        "S3_PATH_STYLE", "true");
  }

  /** Runs shell commands, which must succeed, and returns their standard output. */
  public static String run(String commands, Path folder) throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.temporary("sam")) {
      ProcessBuilder builder =
          new ProcessBuilder(
                  "bash", "-ec", "sam() { \"$SAM_PYTHON\" -m samcli \"$@\"; }\n" + commands)
              .directory(folder.toFile())
              .redirectOutput(work.resolve("output").toFile())
              .redirectError(work.resolve("errors").toFile());
      Map<String, String> environment = builder.environment();
      // SAM passes on the shell's variables if the template declares them.
      environment
          .keySet()
          .removeIf(name -> name.matches("(AWS|VAULT|S3|SNAPSHOT)_.*|CLUSTER_NAME|STAGING"));
      environment.putAll(
          Map.of(
              "SAM_PYTHON",
              InstalledTools.samPython().toString(),
              "SAM_CLI_TELEMETRY",
              "0",
              "JAVA_HOME",
              System.getProperty("java.home"),
              "AWS_DEFAULT_REGION",
              LocalAws.REGION,
              "AWS_ACCESS_KEY_ID",
              "test",
              "AWS_SECRET_ACCESS_KEY",
              "test"));
      if (work.start(builder).waitFor() != 0) {
        throw new TestServerException(
            "These commands failed:\n"
                + commands
                + "\n"
                + Files.readString(work.resolve("errors")));
      }
      return Files.readString(work.resolve("output"));
    }
  }

  /** Runs commands that end with {@code sam local invoke}, and returns the function's answer. */
  public static JsonObject invoke(String commands, Path folder)
      throws IOException, InterruptedException {
    String output = run(commands, folder);
    return output.lines().toList().reversed().stream()
        .flatMap(line -> Json.parseObject(line).stream())
        .findFirst()
        .orElseThrow(() -> new TestServerException("The function didn't answer: " + output));
  }
}
