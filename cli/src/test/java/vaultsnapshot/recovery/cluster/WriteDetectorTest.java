package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.recovery.cluster.WriteDetector.UnusableReason;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.vault.RaftApi;

final class WriteDetectorTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);

  @AutoClose
  private final WriteDetector detector = new WriteDetector(cluster.session(), cluster.timer());

  @Test
  void checkLeavesNoMark() throws Exception {
    assertThat(check()).isEmpty();
    assertThat(cluster.data()).doesNotContainKey(ClientPause.RESTORE_MARKER_PATH);
  }

  @ParameterizedTest
  @ValueSource(strings = {"route.create", "route.update", "route.delete", "token", "expire"})
  void filterIsNoticed(String prefix) throws Exception {
    cluster.filterMetrics(prefix);
    assertThat(check()).hasValue(UnusableReason.INCOMPLETE);
  }

  @Test
  void missingPermissionsAreToldApart() throws Exception {
    cluster.onWrite(ClientPause.RESTORE_MARKER_PATH, _ -> Optional.empty());
    assertThat(check()).hasValue(UnusableReason.TEST_WRITE_DENIED);
    cluster.hideMetrics();
    assertThat(check()).hasValue(UnusableReason.UNREADABLE);
  }

  @Test
  void onlyWritesOfOthersSinceTheStartAreCounted() throws Exception {
    cluster.write();
    detector.start();
    RaftApi.of(cluster.session()).writeMarker("restore");
    cluster.write();
    detector.awaitEndOfInterval();
    cluster.write();
    detector.awaitEndOfInterval();

    assertThat(detector.readCountsOfOtherClients())
        .containsEntry("route.update.secret-", 2L)
        .containsOnlyKeys("route.update.secret-", "token.lookup", "expire.fetch-lease-times");
  }

  @Test
  void missedIntervalProvesNothing() throws Exception {
    detector.start();
    RaftApi.of(cluster.session()).writeMarker("restore");
    detector.awaitEndOfInterval();
    cluster.write();
    cluster.skip(MetricsInterval.LENGTH.multipliedBy(2));
    detector.awaitEndOfInterval();

    assertThatThrownBy(detector::readCountsOfOtherClients)
        .isInstanceOf(WriteDetector.UnusableException.class);
  }

  private Optional<UnusableReason> check() throws InterruptedException {
    return WriteDetector.findUnusableReason(cluster.session(), cluster.timer());
  }
}
