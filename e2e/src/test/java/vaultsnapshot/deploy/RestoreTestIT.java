package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** The job of docs/operate/restore-test.md, with exactly the page's policy. */
final class RestoreTestIT {
  @AutoClose private final StandInStack stack = new StandInStack(Map.of());
  private final Policies policies =
      StatusIT.policyOfPage("docs/operate/restore-test.md", "Permissions", stack);
  @AutoClose private final GuardedCommands job = new GuardedCommands(policies);
  @AutoClose private final GuardedCommands admin = new GuardedCommands(Policies.allBut());

  RestoreTestIT() throws IOException {
    job.variables.putAll(
        Map.of(
            "PATH", System.getenv("PATH"),
            "SNAPSHOT_BUCKET", stack.name,
            "CLUSTER_NAME", stack.name));
  }

  @Test
  void passedTestEndsWithALineForTheAuditor(@TempDir Path folder) throws IOException {
    String key;
    try (LocalCluster cluster = LocalCluster.start(1)) {
      admin.variables.putAll(cluster.variables());
      String receipt = admin.run("snapshot --json --cluster " + stack.name).assertExitCode(0).out();
      key = Json.text(Json.parseObject(receipt).orElseThrow(), "key").orElseThrow();
      job.input = String.join("\n", cluster.keys().unsealKeys());
    }
    Files.createSymbolicLink(folder.resolve("bao"), InstalledTools.openBao());
    job.variables.put("PATH", folder + ":" + System.getenv("PATH"));
    byte[] stored =
        LocalAws.shared()
            .s3()
            .getObjectAsBytes(get -> get.bucket(stack.name).key(key))
            .asByteArray();

    Result test = job.run("open --record newest -- true");

    assertThat(test.assertExitCode(0).out()).isEmpty();
    assertThat(test.err()).doesNotContain("days old");
    assertThat(test.err().lines().toList().getLast())
        .matches(
            "Restore test: started=\\S+Z snapshot=s3://%s/%s sha256=%s server=\"OpenBao \\d\\S+\" seconds=\\d+ result=passed"
                .formatted(stack.name, key, Sha256.hex(stored)));
    assertThat(job.guard.refused()).isEmpty();
    assertThat(job.guard.used()).isEqualTo(policies.allowedActions());
  }

  @Test
  void damagedLeaseFailsTheTest() throws IOException {
    byte[] damaged =
        CraftedSnapshot.ofOpenBao()
            .withPlain("sys/expire/id/database/creds/app/1", new byte[64])
            .archive();
    LocalAws.shared().putObject(stack.name, stack.name + "/20260101T000000Z.snap", damaged);
    job.variables.put("PATH", InstalledTools.openBao().getParent() + ":" + System.getenv("PATH"));
    job.input = String.join("\n", OpenableSnapshots.shares());

    Result test = job.run("open --record newest -- true");

    test.assertExitCode(ExitCode.PROBLEM_FOUND);
    assertThat(test.err()).contains("database/creds/app/1 (lease)", "result=failed");
    assertThat(test.err()).containsPattern("The newest snapshot is \\d+ days old");
  }

  @Test
  void testWithoutASnapshotIsRecordedAsFailed() {
    Result test = job.run("open --record newest -- true");

    assertThat(test.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(test.err())
        .contains("No snapshot found", "failed. The result was recorded in CloudWatch.");
    assertThat(test.err().lines().toList().getLast())
        .matches("Restore test: .* snapshot=unknown sha256=unknown .* result=failed");
    assertThat(admin.run("status").assertExitCode(1).out())
        .containsPattern("failed, \\d min ago")
        .contains("The last restore test failed");
  }

  @Test
  void snapshotOfAnotherClusterIsAnErrorAndRecordsNothing() {
    String key = "staging/20260101T000000Z.snap";
    String own = "s3://%1$s/%1$s/20260101T000000Z.snap".formatted(stack.name);
    for (String arguments :
        List.of(key, "s3://" + stack.name + "/" + key, own + " --cluster staging")) {
      Result test = job.run("open --record " + arguments + " -- true");
      test.assertExitCode(ExitCode.USAGE);
      assertThat(test.err()).contains("belongs to the cluster", "staging", stack.name);
    }
    assertThat(job.guard.used()).doesNotContain("cloudwatch:PutMetricData");
  }
}
