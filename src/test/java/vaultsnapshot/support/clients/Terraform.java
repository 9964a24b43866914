package vaultsnapshot.support.clients;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.WorkFolder;

/** Runs OpenTofu with the configuration in {@code src/test/resources/terraform}. */
public final class Terraform implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final Path installation = InstalledTools.openTofu();
  private final WorkFolder folder = WorkFolder.temporary("terraform");
  private final Map<String, String> variables;
  private int runs;

  /** Takes the environment variables that name the cluster and set the configuration's inputs. */
  public Terraform(Map<String, String> variables) {
    this.variables = new HashMap<>(variables);
    this.variables.put("TF_CLI_CONFIG_FILE", folder.write("settings.tfrc", "").toString());
    this.variables.put("TF_CLI_ARGS", "-no-color");
    // With parallel writes, an apply can fail with "group already exists" in an empty cluster.
    this.variables.put("TF_CLI_ARGS_apply", "-parallelism=1");
    Path source = Repository.file("src/test/resources/terraform");
    for (String name : List.of("main.tf", "ci.pub", "team")) {
      Unchecked.run(() -> Files.createSymbolicLink(folder.resolve(name), source.resolve(name)));
    }
    run("init", "-plugin-dir=" + installation.resolve("plugins"));
  }

  /** Runs {@code apply} with options, such as {@code -destroy}. */
  public void apply(String... options) {
    run(
        Stream.concat(Stream.of("apply", "-auto-approve"), Stream.of(options))
            .toArray(String[]::new));
  }

  /** Returns the resources that the plan would change, each with what it would do. */
  public List<String> plannedChanges() {
    return run("plan")
        .lines()
        .filter(line -> line.matches(" {2}# \\S+ (will|must) be .*"))
        .map(line -> line.substring("  # ".length()))
        .toList();
  }

  /** Returns the output of the last run, which explains a plan. */
  public String lastOutput() {
    return read("tofu-" + runs + ".log");
  }

  public String state() {
    return read("terraform.tfstate");
  }

  public void putBack(String state) {
    folder.write("terraform.tfstate", state);
  }

  private String read(String name) {
    return Unchecked.get(() -> Files.readString(folder.resolve(name)));
  }

  private String run(String... arguments) {
    List<String> command = new ArrayList<>(List.of(installation.resolve("bin/tofu").toString()));
    command.addAll(List.of(arguments));
    LocalProcess.start("tofu-" + ++runs, folder, command, variables).awaitSuccess(LIMIT);
    return lastOutput();
  }

  @Override
  public void close() {
    folder.close();
  }
}
