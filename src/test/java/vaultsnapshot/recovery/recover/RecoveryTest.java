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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Step;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.contents.MissingFromSnapshotException;
import vaultsnapshot.recovery.recover.Difference.State;

/** Recovers items whose values are in maps instead of a snapshot and a live cluster. */
final class RecoveryTest {
  private final Map<String, String> snapshot = new TreeMap<>();
  private final Map<String, String> live = new ConcurrentSkipListMap<>();
  private final List<Integer> progress = Collections.synchronizedList(new ArrayList<>());

  @Test
  void missingItemsComeBackAndOthersStay() throws Exception {
    snapshot.putAll(Map.of("kv/a/1", "old", "kv/a/2", "old", "kv/a/3", "old", "kv/b", "old"));
    live.putAll(Map.of("kv/a/1", "old", "kv/a/2", "new"));
    Recovery recovery = recover("kv/a/", false);
    assertThat(recovery.describe())
        .isEqualTo(
            """
            Missing in Vault: 1
              kv/a/3
            Different. To replace them, add --overwrite: 1
              kv/a/2: change the value
            The same: 1\
            """);
    assertThat(recovery.write(progress::add))
        .containsSubsequence(
            "Recovered kv/a/3.\n", "add --overwrite: 1\n  kv/a/2", "an earlier one");
    assertThat(live).isEqualTo(Map.of("kv/a/1", "old", "kv/a/2", "new", "kv/a/3", "old"));
    assertThat(recovery.unrecovered().isEmpty()).isTrue();
  }

  @Test
  void eachReplacedValueIsNamed() throws Exception {
    IntStream.range(0, 300).forEach(i -> snapshot.put("kv/" + i, "old"));
    IntStream.range(0, 300).forEach(i -> live.put("kv/" + i, "new"));
    Recovery recovery = recover("kv/", true);
    assertThat(recovery.describe().lines().filter(line -> line.startsWith("  kv/"))).hasSize(300);
    assertThat(recovery.write(progress::add)).startsWith("Recovered 300 entries.");
    assertThat(progress).contains(300);
  }

  @Test
  void excludedItemsStay() throws Exception {
    snapshot.putAll(Map.of("kv/a/1", "old", "kv/a/2", "old", "kv/b", "old", "kv/c", "old"));
    Recovery recovery =
        new Recovery(List.of(select("kv/a/"), select("kv/b")), false, () -> {}, _ -> {});
    recovery.add(select("kv/"), List.of(), items());
    recovery.write(progress::add);
    assertThat(live).containsOnlyKeys("kv/c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/a", "kv/mistyped/"})
  void exclusionThatMatchesNothingIsRefused(String path) {
    snapshot.put("kv/a/1", "old");
    Recovery recovery = new Recovery(List.of(select(path)), true, () -> {}, _ -> {});

    assertThatThrownBy(() -> recovery.add(select("kv/"), List.of(), items()))
        .hasMessageContaining("--exclude: " + path + " isn't in this snapshot");
  }

  @Test
  void itemsGoToAnotherPath() throws Exception {
    snapshot.putAll(Map.of("kv/a/1", "old", "kv/a/2", "old"));
    Recovery recovery = new Recovery(List.of(), false, () -> {}, _ -> {});
    recovery.add(Selection.of("kv/a/", Optional.of("new")), List.of(), items());
    recovery.add(Selection.of("kv/a/1", Optional.of("single/")), List.of(), items());
    recovery.write(progress::add);
    assertThat(live).containsOnlyKeys("new/1", "new/2", "single/1");
  }

  /** A named item shows that the user wants it back, but not that Vault may lose a value. */
  @Test
  void valueIsOnlyLostOnRequest() throws Exception {
    snapshot.put("kv/a", "old");
    live.put("kv/a", "new");
    Recovery recovery = recover("kv/a", false);
    assertThat(recovery.size()).isZero();
    assertThat(recovery.unrecovered().describe()).contains("kv/a", "add --overwrite");
    recover("kv/a", true).write(progress::add);
    assertThat(live).containsEntry("kv/a", "old");
  }

  @Test
  void oddItemsDontStopTheOthers() throws Exception {
    for (String name : List.of("denied1", "denied2", "fine", "ignored", "unreadable")) {
      snapshot.put("kv/" + name, name);
    }
    Recovery recovery = recover("kv/", false);
    assertThat(recovery.write(progress::add)).startsWith("Recovered 1 of 4 entries.");
    assertThat(live).containsOnlyKeys("kv/fine");
    assertThat(recovery.unrecovered().describe())
        .isEqualTo(
            """
            Not recovered: 4
              kv/unreadable
                Can't be read.
              kv/denied1
              kv/denied2
                Permission denied.
              kv/ignored
                Vault accepted it, but it still differs: it is missing\
            """);
  }

  @Test
  void changeAfterTheQuestionIsKept() throws Exception {
    snapshot.putAll(Map.of("kv/a", "old", "kv/b", "old"));
    live.put("kv/a", "new");
    Recovery recovery = recover("kv/", true);
    live.putAll(Map.of("kv/a", "newer", "kv/b", "newer"));
    recovery.write(progress::add);
    assertThat(live).containsOnly(Map.entry("kv/a", "newer"), Map.entry("kv/b", "newer"));
    assertThat(recovery.unrecovered().describe()).contains("Not recovered: 2", "It has changed");
  }

  /** Otherwise, each of thousands of requests would wait for its time limit. */
  @Test
  void outageEndsTheRecovery() throws Exception {
    IntStream.range(0, 1_000).forEach(i -> snapshot.put("kv/outage" + i, "old"));
    Recovery recovery =
        new Recovery(
            List.of(),
            false,
            () -> {
              throw VaultException.temporary("Vault is sealed.");
            },
            _ -> {});
    recovery.add(select("kv/"), List.of(), items());
    assertThat(recovery.write(progress::add)).startsWith("Recovered 0 of 1000 entries.");
    assertThat(recovery.unrecovered().describe()).contains("Not recovered: 1000");
    assertThat(progress).hasSizeLessThan(100);
  }

  @Test
  void writeThatAnOutageCutsOffIsNamed() throws Exception {
    snapshot.putAll(Map.of("kv/hanging", "old", "kv/outage", "old"));
    Step sealed =
        () -> {
          throw VaultException.temporary("Vault is sealed.");
        };
    IntStream.range(0, 100).forEach(i -> snapshot.put("kv/outage" + i, "old"));
    Recovery recovery = new Recovery(List.of(), false, sealed, _ -> {});
    recovery.add(select("kv/"), List.of(), items());
    recovery.write(progress::add);
    assertThat(recovery.unrecovered().describe()).contains("Not recovered: 102", "kv/hanging");
    assertThat(recovery.describeRest()).contains("0 of 102 entries", "The same command");
  }

  @Test
  void folderWithoutASlashIsExplained() {
    snapshot.put("transit/keys/a", "old");
    assertThatThrownBy(() -> recover("transit/keys", false))
        .hasMessageEndingWith("type transit/keys/");
  }

  @Test
  void absentPathIsExplained() {
    snapshot.putAll(Map.of("pki/issuer/a", "old", "pki/issuer/b", "old"));
    assertThatThrownBy(() -> recover("pki/issuer/c", false))
        .isInstanceOf(MissingFromSnapshotException.class)
        .hasMessage(
            "pki/issuer/c isn't in this snapshot. The snapshot has: pki/issuer/a, pki/issuer/b");
  }

  private Recovery recover(String path, boolean overwrite)
      throws IOException, InterruptedException {
    Recovery recovery = new Recovery(List.of(), overwrite, () -> {}, _ -> {});
    recovery.add(select(path), List.of(), items());
    return recovery;
  }

  private static Selection select(String path) {
    return Selection.of(path, Optional.empty());
  }

  /** Returns the snapshot's items. The names of some of them say what goes wrong. */
  private Items items() {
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
