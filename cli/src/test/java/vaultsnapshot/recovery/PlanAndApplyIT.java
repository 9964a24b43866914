package vaultsnapshot.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.pause.PauseRunner;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.recover.SearchContext;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.undo.Incident;
import vaultsnapshot.recovery.undo.PlannedUndo;
import vaultsnapshot.support.Parallelism;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.vault.LogicalApi;

/** Plans and applies both commands without {@code cli}. Each needs a pause and an API write. */
@Tag("both-products-weekly")
final class PlanAndApplyIT {
  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static BaoApi api;
  private static DirectConnection connection;

  private final RecordingListener listener = new RecordingListener();

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(1);
    api = cluster.admin();
    api.post("sys/mounts/kv", Json.of("type", "kv"));
    connection = DirectConnection.to(cluster, folder);
  }

  @AfterAll
  static void stop() {
    connection.client().close();
    cluster.close();
  }

  @Test
  void recoverWritesItsPlan() throws Exception {
    Selection paths =
        Selection.of(List.of(RequestedPath.of("auth/web/"), RequestedPath.of("kv/web")));
    RecoveryRequest request =
        new RecoveryRequest(
            LogicalApi.of(connection.logIn(), ""),
            paths,
            paths,
            Selection.of(List.of()),
            Optional.empty(),
            Set.of(),
            KvChoice.WHOLE_VALUE);
    try (UnsealedSnapshot before = snapshotBeforeLosing("web");
        CurrentClusterReader reader = new CurrentClusterReader(connection)) {
      PlannedRecover.Inputs inputs =
          new PlannedRecover.Inputs(
              before, reader, new SearchContext(true, Set.of()), false, listener);

      assertRecovers(
          "web", PlannedRecover.planFor(inputs, request, DroppedPaths.NOTHING, List.of()));
    }
  }

  @Test
  void undoWritesItsPlan() throws Exception {
    UndoSelection everything =
        new UndoSelection(
            "", Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), DroppedPaths.NOTHING);
    try (UnsealedSnapshot before = snapshotBeforeLosing("shop");
        CurrentClusterReader reader = new CurrentClusterReader(connection)) {
      Incident incident =
          new Incident(
              before,
              reader.readIgnoringPausePermission().snapshot(),
              "",
              true,
              TimeWindow.UNLIMITED,
              false);
      PlannedUndo.Inputs inputs =
          new PlannedUndo.Inputs(
              incident, "before.snap", false, false, connection, reader, _ -> Map.of());

      assertRecovers("shop", PlannedUndo.planFor(inputs, everything));
    }
  }

  private static UnsealedSnapshot snapshotBeforeLosing(String team) throws IOException {
    api.post("sys/auth/" + team, Json.of("type", "userpass"));
    api.post("auth/" + team + "/users/ann", Json.of("password", "right"));
    api.post("kv/" + team, Json.of("owner", team));
    Path file = api.snapshot(folder.resolve(team + ".snap"));
    api.delete("sys/auth/" + team);
    api.delete("kv/" + team);
    return connection.decrypt(new PackedArchive(() -> Files.newInputStream(file)));
  }

  private void assertRecovers(String team, PlannedRun<?> run) throws Exception {
    assertThat(api.statusOf("kv/" + team)).as("after planning").hasValue(404);
    Path backup = folder.resolve(team + "-backup.snap");
    PauseRunner pause =
        new PauseRunner(
            connection, run.preparePause().orElseThrow(), () -> Files.createFile(backup), listener);

    RunResult result =
        run.finalResult(
            new PlanRunner(run.writePlan(), PollTimer.REAL_TIME, Parallelism.chosen(), _ -> {})
                .run(pause));

    assertThat(result.status()).isEqualTo(RunResult.Status.COMPLETE);
    assertThat(result.writtenPaths())
        .extracting(FullPath::text)
        .containsExactlyInAnyOrder("auth/" + team + "/", "kv/" + team);
    assertThat(listener.events).endsWith("ended", "keptBackup", "checking", "checked");
    assertThat(backup).isNotEmptyFile();
    assertThat(api.get("kv/" + team).data()).isEqualTo(Json.of("owner", team));
    JsonObject login =
        api.withToken("").post("auth/" + team + "/login/ann", Json.of("password", "right")).auth();
    assertThat(login.keySet()).contains("client_token");
  }
}
