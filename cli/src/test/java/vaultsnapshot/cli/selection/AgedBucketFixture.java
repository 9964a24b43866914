package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.backup.StoredSnapshots;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.LoopbackServer;

/** A stack's bucket with old objects, whose times and errors no real S3 here produces. */
abstract class AgedBucketFixture extends HistoryFixture {
  static final int DAY = 24;

  @BeforeEach
  void selectTheBucket() {
    variables.put("SNAPSHOT_BUCKET", "backups");
    variables.put("CLUSTER_NAME", "prod");
  }

  SnapshotName backUp(int hoursAgo) throws IOException, InterruptedException {
    return backUp(new SnapshotName("prod", ago(hoursAgo), Optional.empty()));
  }

  SnapshotName backUp(SnapshotName name) throws IOException, InterruptedException {
    snapshots().add(name, metadata(name));
    return name;
  }

  StoredSnapshots snapshots() {
    return new StoredSnapshots(bucket);
  }

  private static Map<String, String> metadata(SnapshotName name) {
    return Map.of("retention-days", "2,14,60,400", "taken-at", name.timestamp().toString());
  }

  void tag(SnapshotName name, String value) {
    bucket.tag(name.key(), Map.of("retention", value));
    bucket.tag(name.receiptKey(), Map.of("retention", value));
  }

  /** Lets the listing of versions show these snapshots, each with a delete marker of its time. */
  void showAsDeleted(Map<SnapshotName, Instant> markers) {
    String entry =
        "<%1$s><Key>%2$s</Key><VersionId>1</VersionId><LastModified>%3$s</LastModified></%1$s>";
    String listing =
        markers.entrySet().stream()
            .map(each ->
                entry.formatted("Version", each.getKey().key(), each.getKey().timestamp())
                    + entry.formatted("DeleteMarker", each.getKey().key(), each.getValue()))
            .collect(Collectors.joining("", "<ListVersionsResult>", "</ListVersionsResult>"));
    bucket.answering("GET .*versions.*", LoopbackServer.text(200, listing));
    markers.keySet().forEach(name -> bucket.delete(name.key()));
  }

  Result cli(int exitCode, String... arguments) {
    return runPlain(exitCode, List.of(), arguments);
  }
}
