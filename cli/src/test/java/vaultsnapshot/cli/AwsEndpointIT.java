package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.commands.CommandLineProcess;

/** Needs a process of its own, because an empty endpoint variable changes a system property. */
final class AwsEndpointIT {
  @Test
  void invalidUrlBesideAnEmptyOneIsAConfigurationError(@TempDir Path folder) {
    Map<String, String> variables =
        Map.of(
            "AWS_REGION", "eu-central-1",
            "AWS_ENDPOINT_URL_S3", "not a URL",
            "AWS_ENDPOINT_URL_STS", "",
            "SNAPSHOT_BUCKET", "snapshots",
            "CLUSTER_NAME", "production");

    assertThat(new CommandLineProcess(folder, variables).run("list").assertExitCode(2).err())
        .contains("AWS_ENDPOINT_URL_S3 isn't a valid URL")
        .doesNotContain("\tat ");
  }
}
