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
  private final WriteDetector counters = new WriteDetector(cluster.session(), cluster.polling());

  @Test
  void checkLeavesNoMark() throws Exception {
    assertThat(check()).isEmpty();
    assertThat(cluster.data()).doesNotContainKey(ClientPause.MARKER_PATH);
  }

  @ParameterizedTest
  @ValueSource(strings = {"route.create", "route.update", "route.delete", "token", "expire"})
  void filterIsNoticed(String prefix) throws Exception {
    cluster.filterMetrics(prefix);
    assertThat(check()).hasValue(UnusableReason.INCOMPLETE);
  }

  @Test
  void missingPermissionsAreToldApart() throws Exception {
    cluster.onWrite(ClientPause.MARKER_PATH, _ -> Optional.empty());
    assertThat(check()).hasValue(UnusableReason.TEST_WRITE_DENIED);
    cluster.hideMetrics();
    assertThat(check()).hasValue(UnusableReason.UNREADABLE);
  }

  @Test
  void onlyWritesOfOthersSinceTheStartAreCounted() throws Exception {
    cluster.write();
    counters.start();
    RaftApi.of(cluster.session()).writeMarker("restore");
    cluster.write();
    counters.awaitEndOfInterval();
    cluster.write();
    counters.awaitEndOfInterval();

    assertThat(counters.readCountsOfOtherClients())
        .containsEntry("route.update.secret-", 2L)
        .containsOnlyKeys("route.update.secret-", "token.lookup", "expire.fetch-lease-times");
  }

  @Test
  void missedIntervalProvesNothing() throws Exception {
    counters.start();
    RaftApi.of(cluster.session()).writeMarker("restore");
    counters.awaitEndOfInterval();
    cluster.write();
    cluster.skip(MetricsInterval.LENGTH.multipliedBy(2));
    counters.awaitEndOfInterval();

    assertThatThrownBy(counters::readCountsOfOtherClients)
        .isInstanceOf(WriteDetector.UnusableException.class);
  }

  private Optional<UnusableReason> check() throws InterruptedException {
    return WriteDetector.findUnusableReason(cluster.session(), cluster.polling());
  }
}
