package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A cluster, and a folder in which commands for it run. */
record BenchCluster(LocalCluster server, WorkFolder folder) implements AutoCloseable {
  static BenchCluster start() {
    return start(1);
  }

  static BenchCluster start(int nodes) {
    return new BenchCluster(LocalCluster.start(nodes), WorkFolder.temporary("bench"));
  }

  BaoApi api() {
    return server.admin();
  }

  Path snapshot(String name) {
    return api().snapshot(folder.resolve(name));
  }

  List<String> unsealKeys() {
    return server.keys().quorum();
  }

  /** Runs a shell's command with the variables of the {@code vault} command. */
  Cost shell(String command) throws IOException, InterruptedException {
    return shell(command, Map.of());
  }

  Cost shell(String command, Map<String, String> moreVariables)
      throws IOException, InterruptedException {

    return Cost.ofCommand(
        "cd '%s' && %s".formatted(folder.path(), command), server.variables(moreVariables));
  }

  /** Runs {@code vault-snapshot}, and enters the unseal keys. */
  Cost run(String arguments) throws IOException, InterruptedException {
    return run(InstalledTools.commandLineJar(), arguments);
  }

  Cost run(Path jar, String arguments) throws IOException, InterruptedException {
    Files.write(folder.resolve("keys"), unsealKeys());
    return shell(
        "%s %s < keys > output 2>&1 || { tail output >&2; false; }"
            .formatted(CommandJvm.command(jar), arguments));
  }

  /** Returns what the last {@link #run} has printed. */
  String output() throws IOException {
    return Files.readString(folder.resolve("output"));
  }

  @Override
  public void close() {
    folder.close();
    server.close();
  }
}
