package vaultsnapshot.recovery.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.recover.RecoveryPlan.Action;
import vaultsnapshot.recovery.recover.online.ApiItems;
import vaultsnapshot.recovery.recover.online.Difference;
import vaultsnapshot.recovery.recover.online.Difference.State;
import vaultsnapshot.recovery.recover.online.Item;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.snapshot.MissingFromSnapshotException;
import vaultsnapshot.support.fakes.SimulatedCluster;

/** Recovers items whose values are in maps instead of a snapshot and a live cluster. */
final class RecoveryTest {
  private final Map<String, String> snapshot = new TreeMap<>();
  private final Map<String, String> live = new ConcurrentSkipListMap<>();
  private final List<Integer> progress = Collections.synchronizedList(new ArrayList<>());

  @AutoClose private final SimulatedCluster vault = new SimulatedCluster(1);

  @Test
  void missingItemsComeBackAndOthersStay() throws Exception {
    snapshot.putAll(Map.of("kv/a/1", "old", "kv/a/2", "old", "kv/a/3", "old", "kv/b", "old"));
    live.putAll(Map.of("kv/a/1", "old", "kv/a/2", "new"));

    RecoveryPlan plan = plan("kv/a/", false);

    assertThat(plan.items(Action.ADD)).containsOnlyKeys("kv/a/3");
    assertThat(plan.items(Action.KEEP)).containsOnlyKeys("kv/a/2");
    assertThat(plan.same()).isEqualTo(1);
    assertThat(live).as("a plan changes nothing").hasSize(2);
    assertThat(run(plan)).isEqualTo(new RecoveryResult(1, Map.of(), Map.of(), Map.of(), false));
    assertThat(live).isEqualTo(Map.of("kv/a/1", "old", "kv/a/2", "new", "kv/a/3", "old"));
  }

  @Test
  void eachReplacedValueIsNamed() throws Exception {
    IntStream.range(0, 300).forEach(i -> snapshot.put("kv/" + i, "old"));
    IntStream.range(0, 300).forEach(i -> live.put("kv/" + i, "new"));

    RecoveryPlan plan = plan("kv/", true);

    assertThat(plan.items(Action.REPLACE)).hasSize(300);
    assertThat(run(plan).recovered()).isEqualTo(300);
    assertThat(progress).contains(300);
  }

  @Test
  void excludedItemsStay() throws Exception {
    snapshot.putAll(Map.of("kv/a/1", "old", "kv/a/2", "old", "kv/b", "old", "kv/c", "old"));
    run(plan(request(false, "kv/a/", "kv/b"), select("kv/")));
    assertThat(live).containsOnlyKeys("kv/c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/a", "kv/mistyped/"})
  void exclusionThatMatchesNothingIsRefused(String path) {
    snapshot.put("kv/a/1", "old");
    assertThatThrownBy(() -> plan(request(true, path), select("kv/")))
        .hasMessageContaining("--exclude: " + path + " isn't in this snapshot");
  }

  @Test
  void itemsGoToAnotherPath() throws Exception {
    snapshot.putAll(Map.of("kv/a/1", "old", "kv/a/2", "old"));
    run(
        plan(
            request(false),
            Selection.of("kv/a/", Optional.of("new")),
            Selection.of("kv/a/1", Optional.of("single/"))));
    assertThat(live).containsOnlyKeys("new/1", "new/2", "single/1");
  }

  /** A named item shows that the user wants it back, but not that Vault may lose a value. */
  @Test
  void valueIsOnlyLostOnRequest() throws Exception {
    snapshot.put("kv/a", "old");
    live.put("kv/a", "new");

    RecoveryPlan plan = plan("kv/a", false);

    assertThat(plan.writes()).isEmpty();
    assertThat(plan.refusals().get("kv/a")).contains("add --overwrite");
    run(plan("kv/a", true));
    assertThat(live).containsEntry("kv/a", "old");
  }

  @Test
  void oddItemsDontStopTheOthers() throws Exception {
    for (String name : List.of("denied", "fine", "ignored", "unreadable")) {
      snapshot.put("kv/" + name, name);
    }

    RecoveryResult result = run(plan("kv/", false));

    assertThat(live).containsOnlyKeys("kv/fine");
    assertThat(result.recovered()).isEqualTo(1);
    assertThat(result.failures())
        .isEqualTo(
            Map.of(
                "kv/unreadable", "Can't be read.",
                "kv/denied", "Permission denied.",
                "kv/ignored", "Vault accepted it, but it still differs: it is missing"));
  }

  @Test
  void onlyThePlanIsWritten() throws Exception {
    snapshot.putAll(Map.of("kv/a", "old", "kv/b", "old", "kv/same", "old"));
    live.putAll(Map.of("kv/a", "new", "kv/same", "old"));
    RecoveryPlan plan = plan("kv/", true);
    live.putAll(Map.of("kv/a", "newer", "kv/b", "newer", "kv/same", "newer"));

    RecoveryResult result = run(plan);

    assertThat(live.values()).containsOnly("newer");
    assertThat(result.failures()).containsOnlyKeys("kv/a", "kv/b");
  }

  /** Otherwise, each of thousands of requests would wait for its time limit. */
  @Test
  void outageEndsTheRecoveryAndTheWritesThatItCutsOffAreNamed() throws Exception {
    snapshot.put("kv/hanging", "old");
    IntStream.range(0, 1_000).forEach(i -> snapshot.put("kv/outage" + i, "old"));
    RecoveryPlan plan = plan("kv/", false);
    vault.seal(0);

    RecoveryResult result = run(plan);

    assertThat(result.recovered()).isZero();
    assertThat(result.failures()).hasSize(1_001).containsKey("kv/hanging");
    assertThat(progress).hasSizeLessThan(100);
  }

  @Test
  void interruptionIsAResult() throws Exception {
    snapshot.put("kv/hanging", "old");
    RecoveryPlan plan = plan("kv/", false);
    Thread.currentThread().interrupt();
    assertThat(run(plan).interrupted()).isTrue();
  }

  @Test
  void folderWithoutASlashIsExplained() {
    snapshot.put("transit/keys/a", "old");
    assertThatThrownBy(() -> plan("transit/keys", false))
        .hasMessageEndingWith("type transit/keys/");
  }

  @Test
  void absentPathIsExplained() {
    snapshot.putAll(Map.of("pki/issuer/a", "old", "pki/issuer/b", "old"));
    assertThatThrownBy(() -> plan("pki/issuer/c", false))
        .isInstanceOf(MissingFromSnapshotException.class)
        .hasMessage(
            "pki/issuer/c isn't in this snapshot. The snapshot has: pki/issuer/a, pki/issuer/b");
  }

  private RecoveryRequest request(boolean overwrite, String... excluded) {
    return new RecoveryRequest(
        vault.session().data(""),
        List.of(),
        Stream.of(excluded).map(RecoveryTest::select).toList(),
        Optional.empty(),
        overwrite,
        List.of(),
        false);
  }

  private RecoveryPlan plan(String path, boolean overwrite)
      throws IOException, InterruptedException {
    return plan(request(overwrite), select(path));
  }

  private RecoveryPlan plan(RecoveryRequest request, Selection... selections)
      throws IOException, InterruptedException {
    PlanBuilder planner = new PlanBuilder(request, _ -> {});
    for (Selection selection : selections) {
      planner.add(selection, List.of(), items());
    }
    return planner.build();
  }

  private RecoveryResult run(RecoveryPlan plan) throws IOException {
    return new Recovery(request(false), plan, vault.time()).run(progress::add);
  }

  private static Selection select(String path) {
    return Selection.of(path, Optional.empty());
  }

  /** Returns the snapshot's items. The names of some of them say what goes wrong. */
  private ApiItems items() {
    return receiver -> {
      for (Map.Entry<String, String> item : snapshot.entrySet()) {
        receiver.accept(
            new Item(
                item.getKey(),
                target -> compare(target, item.getValue()),
                target -> write(target, item.getValue())));
      }
    };
  }

  private Difference compare(String target, String value) throws IOException {
    if (target.contains("unreadable")) {
      throw new ExplainedException("Can't be read.");
    }
    String present = live.get(target);
    if (present == null) {
      return Difference.MISSING;
    }
    return present.equals(value)
        ? Difference.SAME
        : new Difference(State.LOSES_VALUE, present.hashCode(), List.of("change the value"));
  }

  private void write(String target, String value) throws IOException, InterruptedException {
    if (target.contains("hanging")) {
      Thread.sleep(Duration.ofMinutes(1));
    }
    if (target.contains("denied")) {
      throw new ExplainedException("Permission denied.");
    }
    if (target.contains("outage")) {
      throw VaultException.temporary("No answer.");
    }
    if (!target.contains("ignored")) {
      live.put(target, value);
    }
  }
}
