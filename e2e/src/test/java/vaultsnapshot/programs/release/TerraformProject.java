package vaultsnapshot.programs.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * A user's directory outside the checkout. There, {@code terraform} runs OpenTofu, or the program
 * in the system property {@code terraform}.
 */
final class TerraformProject implements AutoCloseable {
  private static final int LIMIT_MINUTES = 10;

  private final WorkFolder folder = WorkFolder.temporary("module");
  private final Map<String, String> environment;

  TerraformProject(LocalAws aws, LocalCluster vault) throws IOException {
    // The archive trusts only public CAs for AWS.
    String endpoint = "http://127.0.0.1:" + aws.endpoint().getPort();
    environment = new HashMap<>(aws.environment());
    environment.keySet().removeIf(name -> name.startsWith("AWS_ENDPOINT_URL"));
    environment.put("AWS_ENDPOINT_URL", endpoint);
    // For bucket tags, the provider puts the account ID before the host, which then doesn't
    // resolve. As a proxy, LocalStack gets these requests too.
    environment.put("HTTP_PROXY", endpoint);
    environment.put("VAULT_ADDR", vault.vaultAddress());
    environment.put("VAULT_TOKEN", limitedToken(vault, "vault-snapshot"));
    environment.put("VAULT_CACERT", vault.ca().writePem(resolve("vault-ca.pem")).toString());
    environment.put("HOME", folder.path().toString());
    environment.put("PATH", Product.VAULT.program().getParent() + ":" + System.getenv("PATH"));
    environment.put("SAM_CLI_TELEMETRY", "0");
    environment.put("CHECKPOINT_DISABLE", "1");
    // With less garbage collection, OpenTofu and the providers start faster.
    environment.put("GOGC", "400");
    environment.put("TF_CLI_ARGS", "-no-color");
    environment.put("TF_CLI_ARGS_init", "-plugin-dir=" + installProviders());
    environment.put("TF_CLI_ARGS_apply", "-auto-approve");
  }

  /**
   * conda installs the providers under Terraform's registry, in which OpenTofu doesn't look.
   * Scripts are faster than links, because OpenTofu hashes the AWS provider's 1.3 GB in each run.
   */
  private Path installProviders() throws IOException {
    Path installed = InstalledTools.openTofu().resolve("plugins/registry.terraform.io");
    try (Stream<Path> files = Files.walk(installed)) {
      for (Path provider : files.filter(Files::isRegularFile).toList()) {
        for (String registry : List.of("registry.opentofu.org", "registry.terraform.io")) {
          String script = "plugins/%s/%s".formatted(registry, installed.relativize(provider));
          write(script, "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(provider));
          assertThat(resolve(script).toFile().setExecutable(true)).isTrue();
        }
      }
    }
    return resolve("plugins");
  }

  void setVariable(String name, String value) {
    environment.put(name, value);
  }

  /** Returns a token that has only the manual's policy for modules with these names. */
  static String limitedToken(LocalCluster vault, String... names) throws IOException {
    String rules = Page.read("docs/reference/terraform.md").section("Permissions").blocks("hcl");
    new BaoSetup(vault.admin())
        .policy(
            "terraform",
            Stream.of(names)
                .map(name -> rules.replace("vault-snapshot", name))
                .collect(Collectors.joining("\n")));
    JsonObject policies = Json.of("policies", List.of("terraform"));
    return vault.admin().createToken(policies);
  }

  Path resolve(String name) {
    return folder.resolve(name);
  }

  void write(String name, String text) throws IOException {
    Files.createDirectories(resolve(name).getParent());
    Files.writeString(resolve(name), text);
  }

  String read(String name) throws IOException {
    return Files.readString(resolve(name));
  }

  /** Runs shell commands that must succeed, and returns their output. */
  String type(String commands) throws IOException, InterruptedException {
    return type(commands, 0);
  }

  String type(String commands, int exitCode) throws IOException, InterruptedException {
    String programs =
        "terraform() { '%s' \"$@\"; }\nsam() { '%s' -m samcli \"$@\"; }\n"
            .formatted(
                System.getProperty("terraform", InstalledTools.openTofu() + "/bin/tofu"),
                commands.contains("sam ") ? InstalledTools.samPython() : "false");
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-ec", programs + commands)
            .directory(folder.path().toFile())
            .redirectErrorStream(true)
            .redirectOutput(resolve("output.log").toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process shell = folder.start(builder);
    shell.getOutputStream().close();
    if (!shell.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)) {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      throw new AssertionError(commands + " timed out:\n" + read("output.log"));
    }
    String output = read("output.log");
    assertThat(shell.exitValue()).as("%s%n%s", commands, output).isEqualTo(exitCode);
    return output;
  }

  @Override
  public void close() {
    folder.close();
  }
}
