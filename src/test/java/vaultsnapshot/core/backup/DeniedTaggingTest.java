package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** S3 denies the tag that lets an old snapshot expire, as it does under the policy for outages. */
final class DeniedTaggingTest {
  private static final String ADVICE = "Allow s3:PutObjectTagging";
  private static final BackupRequest REQUEST = BackupFixture.scheduled("2026-11-22T02:00:00Z");

  @AutoClose private BackupFixture backup;

  @BeforeEach
  void denyTags(@TempDir Path temporary) {
    backup = new BackupFixture(100, temporary);
    backup.vault().serveSnapshot(SyntheticSnapshot.small(100));
    for (String time : List.of("0801T02", "0801T03", "0801T04", "1119T02", "1120T02", "1121T02")) {
      backup
          .bucket()
          .put(
              "prod/2026" + time + "0000Z.snap",
              new byte[] {1},
              Map.of("retention-days", "2,14,60,400"));
    }
    backup.bucket().refusing(99, "PUT .*\\[tagging\\]", 403, "AccessDenied");
  }

  @Test
  void cliDoesNotAdviseAllowingAllTags() throws Exception {
    backup.runInCli(REQUEST);

    assertThat(backup.log()).contains("Not all old snapshots").doesNotContain(ADVICE);
  }

  @Test
  void functionStillNamesItsMissingPermission() throws Exception {
    backup.run(REQUEST);

    assertThat(backup.log()).contains(ADVICE);
  }
}
