package vaultsnapshot.recovery.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class StandbyCheckTest {
  private static final String ENGINE = "sys/internal/ui/mounts/gone/";

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(3);

  private TargetCluster target;

  @BeforeEach
  void readTarget() throws Exception {
    target = cluster.target();
  }

  @Test
  void nodeWithoutTheEngineIsToldFromOneThatCantBeAsked() throws Exception {
    cluster.seal(2);
    assertThat(check())
        .extracting(StandbyCheck.StandbyProblem::label, StandbyCheck.StandbyProblem::isStale)
        .containsExactly(
            tuple("node1 (" + cluster.address(1) + ")", true),
            tuple("node2 (" + cluster.address(2) + ")", false));
  }

  @Test
  void nodeThatRefusesRequestsIsNamed() throws Exception {
    cluster.data().put(ENGINE, Json.of());
    cluster.failAudit();
    assertThat(check())
        .extracting(StandbyCheck.StandbyProblem::isStale)
        .containsExactly(true, true);
  }

  @Test
  void nodeWithAnotherEngineAtThePathIsNamed() throws Exception {
    cluster.data().put(ENGINE, Json.of("uuid", "of the engine that gave way"));
    assertThat(check())
        .extracting(StandbyCheck.StandbyProblem::isStale)
        .containsExactly(true, true);
  }

  @Test
  void nodesHaveTimeToCatchUp() throws Exception {
    cluster.after(Duration.ofSeconds(10), () -> cluster.data().put(ENGINE, Json.of()));
    assertThat(check()).isEmpty();
  }

  private List<StandbyCheck.StandbyProblem> check() throws IOException, InterruptedException {
    UnsealedSnapshot older =
        OpenableSnapshots.sealed(OpenableSnapshots.read("before-disable.snap"))
            .unsealWithKeysOf(OpenableSnapshots.openBao());
    NamespacedMount gone =
        new NamespacedMount("", older.namespace("").mountOf("gone/").orElseThrow());
    return new StandbyCheck(cluster.session(), target, cluster.timer())
        .findProblems(List.of(StandbyCheck.ExpectedValue.ofMountUuid(gone)));
  }
}
