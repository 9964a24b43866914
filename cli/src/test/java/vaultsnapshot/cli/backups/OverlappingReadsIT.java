package vaultsnapshot.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.Meeting;
import vaultsnapshot.support.backup.StoredSnapshots;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.fakes.FakeBucket;

/** The commands that read many stored snapshots don't wait for each of them in turn. */
final class OverlappingReadsIT {
  @AutoClose private final FakeBucket bucket = new FakeBucket();

  @ParameterizedTest
  @CsvSource({
    "verify newest, HEAD, 1",
    "list --json, HEAD, 6",
    "list --json --since 90m, HEAD, 2",
    "verify --all, GET, 6"
  })
  void requestsOverlapAndResultsKeepTheirOrder(
      String command, String method, int shownCount, @TempDir Path folder) throws Exception {
    List<String> newestFirst = new ArrayList<>();
    StoredSnapshots snapshots = new StoredSnapshots(bucket);
    for (int age = 0; age < 6; age++) {
      Instant time = Instant.now().minus(Duration.ofHours(age));
      snapshots.add(time);
      newestFirst.add(
          new SnapshotName(FakeBucket.SETTINGS.cluster(), time, Optional.empty()).key());
    }
    Meeting meeting = new Meeting(3);
    for (String key : newestFirst.subList(3, 6)) {
      bucket.before(method + " .*" + key + " .*", meeting::attend);
    }
    Map<String, String> variables = new HashMap<>(bucket.environment(folder));
    variables.put("SNAPSHOT_BUCKET", FakeBucket.SETTINGS.bucket());
    variables.put("CLUSTER_NAME", FakeBucket.SETTINGS.cluster());

    String output =
        new CommandLineProcess(folder, variables).run(command.split(" ")).assertExitCode(0).out();

    assertThat(meeting.tookPlace()).isTrue();
    assertThat(output).containsSubsequence(newestFirst.subList(0, shownCount));
  }
}
