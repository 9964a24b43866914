package vaultsnapshot.lambda.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** After a switch, the cluster's prefix also has the snapshots of the former backup job. */
final class OtherToolsObjectsTest {
  @Test
  void backupsAndTheAuditNeitherReadTagNorCountThem(@TempDir Path temporary) throws Exception {
    try (BackupFixture backup = new BackupFixture(100, temporary)) {
      FakeBucket bucket = backup.bucket();
      for (String name :
          List.of(
              "raft-snapshot-2020-01-01T18-39-22Z+0900.snap",
              "2020/01/01/vault-183923.snap",
              "bao_2020-01-01-1839.snapshot")) {
        bucket.put("prod/" + name, SyntheticSnapshot.small(1), Map.of());
        bucket.storedAt("prod/" + name, Instant.parse("2020-01-01T00:00:00Z"));
      }
      backup.vault().serveSnapshot(SyntheticSnapshot.small(100));
      for (int hour = 1; hour <= 4; hour++) {
        backup.run(BackupFixture.scheduled("2026-11-22T0%d:00:00Z".formatted(hour)));
      }

      Instant now = Instant.parse("2026-11-22T05:00:00Z");
      AuditReport report =
          new Audit(
                  bucket.catalog().withDeadline(Instant.parse("2100-01-01T00:00:00Z")),
                  Optional.empty(),
                  Log.to(new PrintStream(OutputStream.nullOutputStream()), () -> now),
                  () -> now)
              .run(/* storesRecord= */ true);

      assertThat(report.snapshots()).isEqualTo(4);
      assertThat(report.problems()).noneMatch(problem -> problem.subject().contains("2020"));
      assertThat(bucket.requests(".*2020.*")).isEmpty();
    }
  }
}
