package vaultsnapshot.programs.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.docs.Page;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.ClusterKeys;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.KvStore;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.WorkFolder;

/**
 * Takes a backup, recovers a secret and packages the function with an unpacked archive.
 * scripts_test.py runs this.
 */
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
      List<String> answers = new ArrayList<>(keys.unsealKeys().subList(0, keys.threshold()));
      answers.add("yes");
      run("vault-snapshot recover kv/app/db", answers, environment, folder);

      assertThat(store.read("app/db")).contains(SECRET);

      packageForTerraform(aws, environment, folder);
    }
  }

  /** Types the page's command, with a PATH that has neither Java nor Maven. */
  private static void packageForTerraform(
      LocalAws aws, Map<String, String> environment, WorkFolder folder)
      throws IOException, InterruptedException {
    aws.createBucket("my-bucket");
    Path archive =
        Path.of(environment.getOrDefault("PATH", ""), "vault-snapshot")
            .toRealPath()
            .resolve("..")
            .normalize();
    String endpoint = "http://127.0.0.1:" + aws.endpoint().getPort();
    run(
        """
        export SAM_CLI_TELEMETRY=0 AWS_DEFAULT_REGION=%s AWS_ENDPOINT_URL_S3=%s
        sam() { '%s' -m samcli "$@" --config-file '%s'; }
        cd '%s' && %s
        """
            .formatted(
                LocalAws.REGION,
                endpoint,
                InstalledTools.samPython(),
                SampleSamConfig.FILE,
                archive,
                Page.read("docs/setup/manual-setup.md").section("With Terraform").commands()),
        List.of(),
        environment,
        folder);
    Path packaged = archive.resolve("packaged.yaml");
    assertThat(packaged).content().contains("CodeUri: s3://my-bucket/");
    assertThat(Files.size(packaged))
        .as("CloudFormation's limit for template_body")
        .isLessThan(51_200);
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
    builder.environment().putAll(environment);
    assertThat(folder.start(builder).waitFor()).as(command).isZero();
  }
}
