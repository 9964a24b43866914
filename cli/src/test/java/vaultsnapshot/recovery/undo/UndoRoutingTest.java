package vaultsnapshot.recovery.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.compare.IdIndexes;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Which writes of an undo go through the API, and which need a pause. */
final class UndoRoutingTest {
  private static final String TRANSIT = "engine transit transit/ type:transit";

  @AutoClose private final UnsealedSnapshot before = OpenableSnapshots.incident("before");
  @AutoClose private final UnsealedSnapshot after = OpenableSnapshots.incident("after");
  private final SnapshotMounts older = new SnapshotMounts(before);
  private final SnapshotMounts fresh = new SnapshotMounts(after);
  private final UndoSelection everything = SampleMerge.selection("");

  UndoRoutingTest() throws IOException {}

  @Test
  void recordedIncidentPausesOnlyForWhatTheApiCannotWriteExactly() throws Exception {
    MergeInputs inputs =
        new Incident(before, after, "", true, TimeWindow.UNLIMITED, false)
            .readStates(fresh, new RateLimits(Json.of(), Map.of()));

    assertThat(route(inputs))
        .map(write -> routeOf(write) + " " + write.path().text())
        .containsExactlyInAnyOrder(
            "API moved/",
            "API secret/app/db",
            "API secret/app/mail",
            "pause gone/",
            "pause auth/approle/role/mailer",
            "pause auth/approle/role/web",
            "pause ssh/roles/user",
            "pause identity/entity/name/ann",
            // The original group returns, and the group that took its name is removed.
            "pause identity/group/name/again",
            "pause identity/group/name/again",
            "pause identity/group/name/dev");
  }

  /** The states are in the notation of {@code SampleState}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          policy app old                               | policy app new                              | API   | pause
          policy app old                               | ''                                          | API   | pause
          item pki role/web ttl=1                      | item pki role/web ttl=2                     | API   | API
          item pki config/cluster path=a               | item pki config/cluster path=b              | API   | API
          item pki config/cluster path=                | item pki config/cluster path=b              | pause | pause
          item transit policy/k exportable=false       | item transit policy/k exportable=true       | pause | pause
          item transit policy/k deletion_allowed=false | item transit policy/k deletion_allowed=true | API   | API
          role web id 1                                | role web id 2                               | pause | pause
          quota all - 10                               | quota all - 20                              | API   | API
          entity e ann +dev                            | entity e ann +admin                         | API   | pause
          entity e ann                                 | ''                                          | pause | pause
          entity e ann a=login                         | entity e ann                                | pause | pause
          """)
  void writeHasOneRouteAloneAndOneBesideAPause(
      String from, String to, String alone, String besidePause) throws Exception {
    MergeInputs inputs = SampleMerge.states(TRANSIT, from, to, "=");

    List<RoutedWrite> writes = route(inputs);
    assertThat(writes).map(UndoRoutingTest::routeOf).containsExactly(alone);

    assertThat(router(inputs).moveAccessIntoPause(writes))
        .map(UndoRoutingTest::routeOf)
        .containsExactly(besidePause);
  }

  @Test
  void deletedEntityTakesTheOtherIdentitiesOfItsNamespaceIntoThePause() throws Exception {
    MergeInputs inputs =
        SampleMerge.states(
            "namespace team",
            "entity a ann; entity b bob +dev; entity c cat +dev in:team",
            "entity b bob +admin; entity c cat +admin in:team",
            "=");

    assertThat(route(inputs))
        .map(write -> routeOf(write) + " " + write.path().text())
        .containsExactlyInAnyOrder(
            "pause identity/entity/name/ann",
            "pause identity/entity/name/bob",
            "API team/identity/entity/name/cat");
  }

  @Test
  void subgroupThatRejoinsWithoutAWriteIsAmongThePathsToRevert() throws Exception {
    MergeInputs inputs =
        SampleMerge.states("group O ops ^A; group D dev", "group A admins", "", "=");

    assertThat(route(inputs))
        .flatMap(write -> write.difference().pathsToWrite())
        .map(FullPath::text)
        .containsExactly("identity/group/name/admins", "identity/group/name/ops");
  }

  private List<RoutedWrite> route(MergeInputs inputs) throws IOException, InterruptedException {
    List<WantedWrite> wanted = MergeResult.of(inputs, everything).wantedWrites();
    return router(inputs)
        .proposeRoutes(
            wanted, new IdIndexes(older, () -> fresh), new ApiWritePlanner(fresh, wanted));
  }

  private UndoRouter router(MergeInputs inputs) {
    return new UndoRouter(older, fresh, inputs, everything);
  }

  private static String routeOf(RoutedWrite write) {
    return write.pauseContent().isEmpty() ? "API" : "pause";
  }
}
