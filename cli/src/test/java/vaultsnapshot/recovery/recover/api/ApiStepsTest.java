package vaultsnapshot.recovery.recover.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.pause.PauseWriter;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.RecoverDetails;
import vaultsnapshot.recovery.recover.model.Decision.Action;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.support.Parallelism;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.vault.LogicalApi;

/** Recovers items whose values are in maps instead of a snapshot and a live cluster. */
final class ApiStepsTest {
  private final Map<String, String> snapshot = new TreeMap<>();
  private final Map<String, String> live = new ConcurrentSkipListMap<>();
  private final List<Integer> progress = Collections.synchronizedList(new ArrayList<>());

  @AutoClose private final SimulatedCluster vault = new SimulatedCluster(1);

  @Test
  void missingItemsComeBackAndOthersStay() throws Exception {
    snapshot.putAll(Map.of("kv/a/1", "old", "kv/a/2", "old", "kv/a/3", "old", "kv/b", "old"));
    live.putAll(Map.of("kv/a/1", "old", "kv/a/2", "new"));

    RecoverDetails plan = plan("kv/a/", false);

    assertThat(paths(plan, Action.ADD)).containsExactly("kv/a/3");
    assertThat(paths(plan, Action.KEEP_CURRENT)).containsExactly("kv/a/2");
    assertThat(plan.draft().unchangedCount()).isEqualTo(1);
    assertThat(live).as("a plan changes nothing").hasSize(2);
    assertThat(run(plan))
        .isEqualTo(RunResult.of(List.of(new FullPath("kv/a/3")), List.of(), List.of()));
    assertThat(live).isEqualTo(Map.of("kv/a/1", "old", "kv/a/2", "new", "kv/a/3", "old"));
  }

  @Test
  void eachReplacedValueIsNamed() throws Exception {
    IntStream.range(0, 300).forEach(i -> snapshot.put("kv/" + i, "old"));
    IntStream.range(0, 300).forEach(i -> live.put("kv/" + i, "new"));

    RecoverDetails plan = plan("kv/", true);

    assertThat(paths(plan, Action.REPLACE)).hasSize(300);
    assertThat(run(plan).writtenPaths()).hasSize(300);
    assertThat(progress).contains(300);
  }

  @Test
  void excludedItemsStay() throws Exception {
    snapshot.putAll(Map.of("kv/a/1", "old", "kv/a/2", "old", "kv/b", "old", "kv/c", "old"));

    run(plan("kv/", false, "kv/a/", "kv/b"));

    assertThat(live).containsOnlyKeys("kv/c");
  }

  /** A named item shows that the user wants it back, but not that Vault may lose a value. */
  @Test
  void valueIsOnlyLostOnRequest() throws Exception {
    snapshot.put("kv/a", "old");
    live.put("kv/a", "new");

    RecoverDetails plan = plan("kv/a", false);

    assertThat(plan.writePlan().barePlan().changes()).isEmpty();
    assertThat(plan.refusesForLackOfOverwrite()).isTrue();
    run(plan("kv/a", true));
    assertThat(live).containsEntry("kv/a", "old");
  }

  @Test
  void oddItemsDontStopTheOthers() throws Exception {
    for (String name : List.of("denied", "fine", "ignored", "unreadable")) {
      snapshot.put("kv/" + name, name);
    }

    RecoverDetails plan = plan("kv/", false);
    RunResult result = run(plan);

    assertThat(paths(plan, Action.REFUSE)).containsExactly("kv/unreadable");

    assertThat(live).containsOnlyKeys("kv/fine");
    assertThat(result.writtenPaths()).hasSize(1);
    assertThat(failures(result))
        .isEqualTo(
            Map.of(
                "kv/denied", "Permission denied.",
                "kv/ignored",
                    "Vault accepted the write, but the item still differs from the snapshot. A standby may be lagging, or another client may have changed the item back. Run the command again."));
  }

  @Test
  void onlyThePlanIsWritten() throws Exception {
    snapshot.putAll(Map.of("kv/a", "old", "kv/b", "old", "kv/same", "old"));
    live.putAll(Map.of("kv/a", "new", "kv/same", "old"));
    RecoverDetails plan = plan("kv/", true);
    live.putAll(Map.of("kv/a", "newer", "kv/b", "newer", "kv/same", "newer"));

    RunResult result = run(plan);

    assertThat(live.values()).containsOnly("newer");
    assertThat(failures(result)).containsOnlyKeys("kv/a", "kv/b");
  }

  /** Otherwise, each of thousands of requests would wait for its time limit. */
  @Test
  void outageEndsTheRecoveryAndTheWritesThatItCutsOffAreNamed() throws Exception {
    snapshot.put("kv/hanging", "old");
    IntStream.range(0, 1_000).forEach(i -> snapshot.put("kv/outage" + i, "old"));
    RecoverDetails plan = plan("kv/", false);
    vault.seal(0);

    RunResult result = run(plan);

    assertThat(result.writtenPaths()).isEmpty();
    assertThat(failures(result)).hasSize(1_001).containsKey("kv/hanging");
    assertThat(progress).hasSizeLessThan(100);
  }

  @Test
  void interruptionSaysHowMuchWasWritten() throws Exception {
    snapshot.put("kv/hanging", "old");
    RecoverDetails plan = plan("kv/", false);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> run(plan))
        .isInstanceOf(InterruptedException.class)
        .hasMessageContaining("0 of 1");
  }

  private RecoverDetails plan(String path, boolean overwrite, String... excluded)
      throws IOException, InterruptedException {
    Selection selection = new Selection(List.of(RequestedPath.of(path)), List.of(excluded));
    RecoveryRequest request =
        new RecoveryRequest(
            LogicalApi.of(vault.session(), ""),
            selection,
            selection,
            Selection.of(List.of()),
            Optional.empty(),
            overwrite ? Set.of(RecoveryRequest.RecoverOption.OVERWRITE) : Set.of(),
            KvChoice.WHOLE_VALUE);

    PlanDraft draft = new PlanDraft(request, DroppedPaths.NOTHING, () -> {});
    readItems(
        selection,
        (item, compare) -> draft.compareAndAdd(item, compare, selection.hasExactPath(item)));
    Map<String, PlannedChange> changes = new HashMap<>();
    snapshot.keySet().stream()
        .filter(draft::willWrite)
        .forEach(key ->
            changes.put(
                key,
                draft
                    .differenceOf(key)
                    .toPlannedChange(new FullPath(key), Optional.empty(), false)));
    ApiSteps steps = new ApiSteps();
    steps.add(
        new ApiSteps.ItemGroup(
            Phase.DATA,
            "",
            changes.keySet(),
            _ -> false,
            (_, action) -> readItems(selection, action)));
    return new RecoverDetails(
        WritePlan.ofData(
            steps.build(draft, changes, () -> OperatorAccess.NOT_AT_RISK),
            List.of(),
            List.of(),
            0,
            request.api()::requireReachable),
        draft,
        request,
        List.of(),
        List.of(),
        _ -> true);
  }

  private RunResult run(RecoverDetails plan) throws IOException, InterruptedException {
    return new PlanRunner(plan.writePlan(), vault.timer(), Parallelism.chosen(), progress::add)
        .run(PauseWriter.NONE);
  }

  /** The names of some items say what goes wrong. */
  private void readItems(Selection selection, ApiSteps.ItemAction action)
      throws IOException, InterruptedException {
    ParallelCalls.run(calls -> {
      for (Map.Entry<String, String> item : snapshot.entrySet()) {
        String path = item.getKey();
        if (selection.selects(path)) {
          calls.add(() ->
              action.run(
                  path,
                  () ->
                      new DifferenceAndWrite(
                          compare(path, item.getValue()), () -> write(path, item.getValue()))));
        }
      }
    });
  }

  private Difference compare(String target, String value) throws IOException {
    if (target.contains("unreadable")) {
      throw new ExplainedException("Can't be read.");
    }
    String current = live.get(target);
    if (current == null) {
      return Difference.MISSING;
    }
    return current.equals(value)
        ? Difference.SAME
        : Difference.of(State.WOULD_OVERWRITE, List.of(SideEffect.LOSES_VALUE.note()))
            .plusLiveValuesHash(current);
  }

  private void write(String target, String value) throws IOException, InterruptedException {
    if (target.contains("hanging")) {
      Thread.sleep(Duration.ofMinutes(1));
    }
    if (target.contains("denied")) {
      throw new ExplainedException("Permission denied.");
    }
    if (target.contains("outage")) {
      throw VaultException.retryable("No answer.");
    }
    if (!target.contains("ignored")) {
      live.put(target, value);
    }
  }

  private static List<String> paths(RecoverDetails plan, Action action) {
    return plan.draft().decisions().entrySet().stream()
        .filter(each -> each.getValue().action() == action)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Map<String, String> failures(RunResult result) {
    return result.unresolved().stream()
        .collect(
            Collectors.toMap(
                skip -> skip.path().text(), skip -> skip.reasons().getFirst().values().getFirst()));
  }
}
