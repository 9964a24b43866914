package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class SnapshotDownloadsIT {
  private static final String ENDPOINT = "aws.endpointUrlS3";
  private static final int SNAPSHOTS = 10;

  @Test
  void seriesNeedsOneHeadPerSnapshotAndReusesItsConnections() {
    LocalAws aws = LocalAws.shared();
    String bucket = aws.createUniqueBucket("series");
    for (int hour = 0; hour < SNAPSHOTS; hour++) {
      String key = "prod/20251224T%02d0000Z.snap".formatted(hour);
      aws.putObject(bucket, key, OpenableSnapshots.file("snapshot.snap"));
    }
    CommandRunner cli =
        new CommandRunner(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "prod"));
    try (FaultProxy proxy =
        new FaultProxy(
            aws.endpoint(),
            aws.ca().sslContext(),
            aws.ca().sslContext(aws.ca().serverCertificate()))) {
      System.setProperty(ENDPOINT, proxy.address().toString());

      Result result = cli.answer(OpenableSnapshots.shares(), "diff", "--since", "2025-12-24");

      result.assertExitCode(0);
      assertThat(proxy.requests())
          .filteredOn(request -> request.getMethod().equals("HEAD"))
          .hasSize(SNAPSHOTS);
      // One connection for the current download, and one for the prefetch.
      assertThat(proxy.requests().stream().map(RecordedRequest::getConnectionIndex).distinct())
          .hasSizeLessThanOrEqualTo(2);
    } finally {
      System.setProperty(ENDPOINT, aws.endpoint().toString());
    }
  }
}
