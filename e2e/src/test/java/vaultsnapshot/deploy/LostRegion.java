package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import vaultsnapshot.stack.samconfig.SamConfigEnv;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * Follows "Region lost" in a copy of a deployed project, whose stack stays usable for other tests.
 */
final class LostRegion {
  static final String RETENTION = "3,21,90,800";

  private static final String REGION = "eu-west-1";

  private final DeployedStack lost;
  private final LocalCluster newCluster;
  private final Path saved;
  private final Path samConfig;
  private final Page page = Page.read("docs/outage/region-lost.md");
  private final Page resume = page.section("Resume backups");

  LostRegion(DeployedStack lost, LocalCluster newCluster) throws IOException, InterruptedException {
    this.lost = lost;
    this.newCluster = newCluster;
    saved = lost.saveProject();
    samConfig = saved.resolve("samconfig.toml");
    SamConfigEnv.read(samConfig).withParameter("RetentionDays", RETENTION).writeFile();
    newCluster.ca().writePem(saved.resolve("vault-ca.pem"));
    Files.writeString(saved.resolve("token"), newCluster.keys().rootToken());
    Files.write(saved.resolve("old-keys"), lost.keys().quorum());
    Files.write(saved.resolve("new-keys"), newCluster.keys().quorum());
  }

  /** Runs only the restore of "Cluster lost". The drill follows that whole page. */
  void restoreFromReplica() throws IOException, InterruptedException {
    lost.aws("s3 mb s3://my-snapshots-replica --region " + REGION);
    lost.aws("s3 sync s3://%s s3://my-snapshots-replica".formatted(lost.physicalId("Bucket")));
    assertThat(type(page.command("vault-snapshot list"))).contains("-by-hand.snap");
    type(
        resume.command("export")
            + "\ncat old-keys new-keys | vault-snapshot restore newest --move --confirm 127.0.0.1");
  }

  String setUp() throws IOException, InterruptedException {
    return type(resume.commandBlocks().getFirst());
  }

  /** Copies the retention periods, and removes the old environment. */
  void editSamConfig() throws IOException {
    String text =
        SamConfigEnv.read(samConfig)
            .forEnvironment("recovery")
            .withParameter("RetentionDays", RETENTION)
            .fileText();
    Files.writeString(samConfig, text.replaceAll("(?ms)^\\[default\\..*?(?=^\\[)", ""));
  }

  String deployAndBackUp() throws IOException, InterruptedException {
    String unset = resume.command("unset") + "\n";
    type(unset + resume.command("sam deploy"));
    Map<String, String> region = Map.of("AWS_REGION", REGION, "AWS_DEFAULT_REGION", REGION);
    for (String name : functions("[].FunctionName").split("\\s+", -1)) {
      lost.host().connect(name, function -> function.using(lost.aws()).withVariables(region));
    }
    return type(unset + resume.command("./vault-snapshot backup"));
  }

  String functionVariables() {
    return functions("[].Environment.Variables");
  }

  String readFromNewestBackup(String path) throws IOException, InterruptedException {
    return type(resume.command("unset") + "\nvault-snapshot kv get " + path + " < new-keys");
  }

  private String functions(String query) {
    return lost.aws(
        "lambda list-functions --output text --region %s --query Functions%s"
            .formatted(REGION, query));
  }

  /** Types commands in a shell that has the variables of the page's first step. */
  private String type(String commands) throws IOException, InterruptedException {
    return lost.type(
        "cd '%s'\nexport VAULT_TOKEN=$(cat token) PATH=\"$PWD:$PATH\"\n".formatted(saved)
            + page.commandBlocks().getFirst().replace("~/", "")
            + commands.replace("https://vault.example.com:8200", newCluster.vaultAddress()));
  }
}
