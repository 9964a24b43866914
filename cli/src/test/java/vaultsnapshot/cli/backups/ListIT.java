package vaultsnapshot.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Terminal;

final class ListIT {
  @Test
  void terminalSaysHowLongTheNewestSnapshotIsKept(@TempDir Path folder) throws Exception {
    LocalAws aws = LocalAws.shared();
    String bucket = aws.createUniqueBucket("list");
    aws.s3()
        .putObject(
            put ->
                put.bucket(bucket)
                    .key("prod/20251224T120000Z.snap")
                    .metadata(Map.of(ObjectMetadata.RETENTION_DAYS, "2,14,60,400")),
            RequestBody.fromString("snapshot"));
    Instant stored =
        aws.s3().listObjectsV2(list -> list.bucket(bucket)).contents().getFirst().lastModified();
    Map<String, String> variables = new HashMap<>(aws.environment());
    variables.putAll(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "prod"));

    assertThat(
            new Terminal(folder, variables).run(CommandLineProcess.inShell(aws) + " list", _ -> ""))
        .contains("KEPT UNTIL", ">= " + LocalDate.ofInstant(stored, ZoneOffset.UTC).plusDays(400));
  }
}
