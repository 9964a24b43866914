package vaultsnapshot.cli.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotName;

final class OlderSnapshotsTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final PrintStream stream = new PrintStream(err, true, StandardCharsets.UTF_8);

  /** A secret can have existed only between two other snapshots. */
  @Test
  void eachSnapshotIsReadUntilOneHasTheData() throws Exception {
    OlderSnapshots older =
        new OlderSnapshots(
            new CommandContext(
                Map.of(),
                InputStream.nullInputStream(),
                stream,
                stream,
                false,
                InstantSource.system()),
            List.of(
                snapshot("2026-12-09"),
                new ListedSnapshot(
                    new SnapshotName("prod", Instant.EPOCH, Optional.of("before-restore")),
                    Instant.EPOCH,
                    0,
                    "STANDARD",
                    true),
                snapshot("2026-12-07"),
                snapshot("2026-12-06"),
                snapshot("2026-12-05")));
    assertThat(older.describe()).isEqualTo("5 older snapshots (10.0 MB)");

    List<String> read = new ArrayList<>();
    older.search(key -> {
      read.add(key);
      return key.contains("20261206");
    });
    assertThat(read)
        .containsExactly(
            "prod/20261209T000000Z.snap",
            "prod/20261207T000000Z.snap",
            "prod/20261206T000000Z.snap");
    assertThat(err.toString(StandardCharsets.UTF_8))
        .contains("before-restore.snap, which was taken just before a restore", "snapshot 4 of 5");
  }

  private static ListedSnapshot snapshot(String day) {
    Instant time = Instant.parse(day + "T00:00:00Z");
    return new ListedSnapshot(
        new SnapshotName("prod", time, Optional.empty()), time, 2_500_000, "STANDARD", true);
  }
}
