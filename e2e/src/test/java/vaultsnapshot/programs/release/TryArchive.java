package vaultsnapshot.programs.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.support.commands.StateHome;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Takes a backup and recovers a secret with an unpacked archive. scripts_test.py runs this. */
public final class TryArchive {
  private static final Map<String, String> SECRET = Map.of("password", "correct horse");

  private TryArchive() {}

  /** The argument is the whole PATH: a folder with {@code vault-snapshot}, and without Java. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (LocalAws aws = LocalAws.start();
        LocalCluster vault = LocalCluster.start(1);
        WorkFolder folder = WorkFolder.temporary("archive")) {
      aws.createBucket("snapshots");
      vault.ca().writePem(folder.resolve("ca.pem"));
      ClusterKeys keys = vault.keys();
      Map<String, String> environment = new HashMap<>(aws.environment());
      // The archive trusts only public CAs for AWS.
      environment.replaceAll((_, value) -> value.replace("https:", "http:"));
      environment.putAll(
          Map.of(
              "PATH",
              arguments[0],
              "VAULT_ADDR",
              vault.vaultAddress(),
              "VAULT_CACERT",
              "ca.pem",
              "VAULT_TOKEN",
              keys.rootToken(),
              "SNAPSHOT_BUCKET",
              "snapshots",
              "CLUSTER_NAME",
              "production"));
      KvStore store = new BaoSetup(vault.admin()).kv("kv");
      store.write("app/db", SECRET);

      run("vault-snapshot snapshot", List.of(), environment, folder);
      store.delete("app/db");
      assertThat(store.read("app/db")).isEmpty();
      List<String> answers = new ArrayList<>(keys.quorum());
      answers.add("yes");
      run("vault-snapshot recover kv/app/db", answers, environment, folder);

      assertThat(store.read("app/db")).contains(SECRET);
    }
  }

  private static void run(
      String command, List<String> input, Map<String, String> environment, WorkFolder folder)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", command)
            .directory(folder.path().toFile())
            .inheritIO()
            .redirectInput(Files.write(folder.resolve("input"), input).toFile());
    builder.environment().clear();
    builder.environment().putAll(StateHome.variables());
    builder.environment().putAll(environment);
    assertThat(folder.start(builder).waitFor()).as(command).isZero();
  }
}
