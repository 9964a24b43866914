package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.recovery.cluster.WriteCounters.Problem;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.vault.RaftApi;

final class WriteCountersTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);

  @AutoClose
  private final WriteCounters counters = new WriteCounters(cluster.session(), cluster.time());

  @Test
  void checkLeavesNoMark() throws Exception {
    assertThat(check()).isEmpty();
    assertThat(cluster.data()).doesNotContainKey(ClientPause.MARK);
  }

  @ParameterizedTest
  @ValueSource(strings = {"route.create", "route.update", "route.delete", "token", "expire"})
  void filterIsNoticed(String prefix) throws Exception {
    cluster.filterMetrics(prefix);
    assertThat(check()).hasValue(Problem.INCOMPLETE);
  }

  @Test
  void missingPermissionsAreToldApart() throws Exception {
    cluster.onWrite(ClientPause.MARK, _ -> Optional.empty());
    assertThat(check()).hasValue(Problem.NO_PROBE);
    cluster.hideMetrics();
    assertThat(check()).hasValue(Problem.UNREADABLE);
  }

  @Test
  void onlyWritesOfOthersSinceTheStartAreCounted() throws Exception {
    cluster.write();
    counters.start();
    RaftApi.of(cluster.session()).mark("restore");
    cluster.write();
    counters.awaitEndOfInterval();
    cluster.write();
    counters.awaitEndOfInterval();

    assertThat(counters.ofOthers())
        .containsEntry("route.update.secret-", 2L)
        .containsOnlyKeys("route.update.secret-", "token.lookup", "expire.fetch-lease-times");
  }

  @Test
  void missedIntervalProvesNothing() throws Exception {
    counters.start();
    RaftApi.of(cluster.session()).mark("restore");
    counters.awaitEndOfInterval();
    cluster.write();
    cluster.skip(MetricsInterval.LENGTH.multipliedBy(2));
    counters.awaitEndOfInterval();

    assertThatThrownBy(counters::ofOthers).isInstanceOf(WriteCounters.UnusableException.class);
  }

  private Optional<Problem> check() throws InterruptedException {
    return WriteCounters.check(cluster.session(), cluster.time());
  }
}
