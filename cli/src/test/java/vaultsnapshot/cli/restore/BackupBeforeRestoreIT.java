package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Object;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A restore destroys the current data, so the backup that it reports must exist. */
final class BackupBeforeRestoreIT {
  private final LocalAws aws = LocalAws.shared();

  @AutoClose private final LocalCluster cluster = LocalCluster.start(1);

  @AutoClose
  private final FaultProxy proxy =
      new FaultProxy(
          aws.endpoint(), aws.ca().sslContext(), aws.ca().sslContext(aws.ca().serverCertificate()));

  @Test
  void backupExistsDespiteAnEmptyResponseToItsCommit(@TempDir Path folder) {
    String bucket = aws.createUniqueBucket("before-restore");
    new BaoSetup(cluster.admin()).kv("app");
    Map<String, String> variables = new Operator(cluster, folder).variables();
    variables.putAll(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "prod"));
    assertThat(new CommandRunner(variables).run("snapshot").exitCode()).isZero();
    variables.put("AWS_ENDPOINT_URL_S3", proxy.address().toString());
    AtomicInteger left =
        proxy.fault(
            1,
            request ->
                request.getMethod().equals("POST") && request.getTarget().contains("uploadId"),
            _ -> LoopbackServer.text(200, ""));

    Result restore =
        new CommandLineProcess(folder, variables)
            .run("restore", "newest", "--confirm", Operator.HOST);

    restore.assertExitCode(0);
    assertThat(left).hasValue(0);
    assertThat(aws.s3().listObjectsV2(request -> request.bucket(bucket)).contents())
        .extracting(S3Object::key)
        .filteredOn(key -> key.endsWith("-before-restore.snap"))
        .singleElement()
        .satisfies(key -> assertThat(restore.out()).contains(key));
  }
}
