package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.cluster.UploadWatch.Status;
import vaultsnapshot.support.fakes.SimulatedCluster;

/** The timing of the wait. {@code LateRestoreIT} has a real proxy and server. */
final class UploadWatchTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final UploadWatch watch = new UploadWatch(cluster.session(), cluster.timer());
  private final Instant start = cluster.timer().clock().instant();
  private final AtomicInteger reports = new AtomicInteger();

  @Test
  void otherRequestsAreIgnored() throws Exception {
    cluster.running().put("1", "sys/monitor");
    cluster.running().put("2", "secret/sys/storage/raft/snapshot");
    cluster.running().put("3", "sys/storage/raft/snapshot-auto/config/daily");

    assertThat(watch.check()).isEqualTo(Status.NO_UPLOAD);
  }

  @Test
  void waitOutlastsTheGapBetweenRetries() throws Exception {
    beginUpload();
    cluster.after(Duration.ofSeconds(30), cluster.running()::clear);
    cluster.after(Duration.ofSeconds(34), this::beginUpload);
    cluster.after(Duration.ofSeconds(50), cluster.running()::clear);

    assertThat(watch.awaitQuiet(reports::incrementAndGet)).isEqualTo(Status.NO_UPLOAD);

    assertThat(elapsedSeconds()).isBetween(54L, 55L);
    assertThat(reports).hasValue(1);
  }

  @Test
  void waitForAnEndlessUploadEndsAfter100Seconds() throws Exception {
    beginUpload();

    assertThat(watch.awaitQuiet(reports::incrementAndGet)).isEqualTo(Status.UPLOADING);

    assertThat(elapsedSeconds()).isEqualTo(100);
  }

  @Test
  void failedListingEndsTheWait() throws Exception {
    beginUpload();
    cluster.after(Duration.ofSeconds(3), () -> cluster.stop(0));

    assertThat(watch.awaitQuiet(reports::incrementAndGet)).isEqualTo(Status.UNKNOWN);

    assertThat(elapsedSeconds()).isEqualTo(3);
  }

  private void beginUpload() {
    cluster.running().put("upload", "sys/storage/raft/snapshot");
  }

  private long elapsedSeconds() {
    return Duration.between(start, cluster.timer().clock().instant()).toSeconds();
  }
}
