package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.fakes.FakeBucket;

final class OlderSnapshotsTest {
  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final PrintStream stream = new PrintStream(err, true, StandardCharsets.UTF_8);

  /** A secret can have existed only between two other snapshots. */
  @Test
  void eachSnapshotIsReadUntilOneHasTheData() throws Exception {
    for (String name :
        List.of(
            "09T000000Z", "08T000000Z-before-restore", "07T000000Z", "06T000000Z", "05T000000Z")) {
      bucket.put("prod/202612" + name + ".snap", new byte[2_000], Map.of());
    }
    OlderSnapshots older =
        new OlderSnapshots(
            Contexts.printingTo(stream, Map.of()),
            new BucketHistory(
                new BucketConnection(FakeBucket.SETTINGS, bucket.catalog().bucket().s3())),
            0);
    assertThat(older.describeCountAndSize()).isEqualTo("5 older snapshots (10.0 kB)");

    List<String> read = new ArrayList<>();
    older.visitUntil(entry -> {
      read.add(entry.name());
      return entry.name().contains("20261206");
    });
    assertThat(read)
        .containsExactly(
            "prod/20261209T000000Z.snap",
            "prod/20261207T000000Z.snap",
            "prod/20261206T000000Z.snap");
    assertThat(err.toString(StandardCharsets.UTF_8))
        .contains("before-restore.snap, which was taken just before a restore", "snapshot 4 of 5");
  }
}
