package vaultsnapshot.cli.seals;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** Clusters whose static key was rotated. */
final class StaticSealIT {
  private static final Map<String, String> SECRET = Map.of("password", "survives");

  private static final String ENTITY = "identity/entity/name/alice";

  @TempDir private static Path folder;

  /** With recovery keys, the server forgets the previous key, so the cluster no longer has it. */
  @AutoClose private static LocalCluster withRecoveryKeys;

  private static String beforeRotation;

  /** A snapshot of a cluster without recovery keys. It needs the first and the second key. */
  private static String rotated;

  private static Result diffAfterOneRotation;
  private static Result diffAfterTwoRotations;
  private static Result pauseAfterOneRotation;
  private static Result undoAfterTwoRotations;
  private static Result restoreAfterOneRotation;
  private static String pauseChosenAtThePrompt;
  private static String searchForAnUnchangedRole;
  private static String withNewRootKey;

  private final CommandRunner withoutCluster = new CommandRunner(Map.of());

  @BeforeAll
  static void rotateKeys() throws IOException {
    try (LocalCluster cluster =
        LocalCluster.builder()
            .product(Product.OPENBAO)
            .autoUnseal("first")
            .withoutRecoveryKeys()
            .start()) {
      new BaoSetup(cluster.admin()).kv("kv").write("db", SECRET);
      rotate(cluster, "second");
      cluster.leader();
      new BaoSetup(cluster.admin()).enableAuth("userpass", "lost");
      cluster.admin().post(ENTITY);
      rotated = cluster.admin().snapshot(folder.resolve("rotated.snap")).toString();
      diffAfterOneRotation = diff(cluster, rotated, "first", "second");
      cluster.admin().delete("sys/auth/lost");
      pauseAfterOneRotation =
          new CommandRunner(cluster.variables())
              .answer(
                  keys("first", "second"),
                  "recover",
                  "auth/lost/",
                  "--snapshot",
                  rotated,
                  "--dry-run");
      restoreAfterOneRotation =
          new CommandRunner(cluster.variables())
              .answer(keys("first", "second"), "restore", rotated, "--decrypt", "--dry-run");
      cluster.admin().delete(ENTITY);
      pauseChosenAtThePrompt = recoverWithYes(cluster, ENTITY, "--snapshot=" + rotated);
      searchForAnUnchangedRole = searchForAnUnchangedRole(cluster);
      rotate(cluster, "third");
      diffAfterTwoRotations = diff(cluster, rotated, "first", "third", "second");
      undoAfterTwoRotations =
          new CommandRunner(cluster.variables())
              .answer(keys("first", "third", "second"), "undo", rotated, "--dry-run");
      new BaoSetup(cluster.admin()).enableAuth("userpass", "later");
      cluster.admin().post("sys/rotate/root");
      withNewRootKey = cluster.admin().snapshot(folder.resolve("new-root.snap")).toString();
    }

    withRecoveryKeys = LocalCluster.builder().product(Product.OPENBAO).autoUnseal("first").start();
    new BaoSetup(withRecoveryKeys.admin()).policy("app", "# before the rotation");
    beforeRotation = withRecoveryKeys.admin().snapshot(folder.resolve("first.snap")).toString();
    rotate(withRecoveryKeys, "second");
    new BaoSetup(withRecoveryKeys.admin()).kv("kv");
  }

  @Test
  void bothKeysOpenTheSnapshot() {
    Result read =
        withoutCluster.answer(keys("first", "second"), "kv", "get", "--snapshot", rotated, "kv/db");

    assertThat(read.assertExitCode(0).out()).contains("survives");
  }

  @Test
  void newKeyMayComeFirst() {
    withoutCluster
        .answer(keys("second", "first"), "verify", rotated, "--decrypt")
        .assertExitCode(0);
  }

  @Test
  void diffUsesAnEarlierKeyThatCameFirst() {
    assertThat(diff(withRecoveryKeys, beforeRotation, "first", "second").assertExitCode(0).err())
        .doesNotContain("Use the snapshot only if");
  }

  @Test
  void missingKeyIsNamedByItsId() {
    assertThat(withoutCluster.answer(keys("first"), "verify", rotated, "--decrypt").err())
        .contains("Expected static seal key 'second'");
  }

  @Test
  void wrongKeyIsNamedByItsId() {
    Result wrong = withoutCluster.answer(keys("first", "typo"), "verify", rotated, "--decrypt");

    assertThat(wrong.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(wrong.err())
        .contains("the static seal key that had the ID 'second'")
        .doesNotContain("changed");
  }

  @Test
  void diffAsksForEachKeyOnce() {
    diffAfterOneRotation.assertExitCode(0);
    diffAfterTwoRotations.assertExitCode(0);
  }

  @Test
  void secondKeyIsTrustedWhileTheClusterHasIt() {
    assertThat(List.of(diffAfterOneRotation, pauseAfterOneRotation, restoreAfterOneRotation))
        .allSatisfy(
            run -> assertThat(run.assertExitCode(0).output()).doesNotContain("two different keys"));
    assertThat(pauseAfterOneRotation.assertExitCode(0).out())
        .contains("Downtime")
        .doesNotContain("tampering");
  }

  @Test
  void secondKeyIsTrustedOnceAPauseIsChosen() {
    assertThat(pauseChosenAtThePrompt)
        .containsSubsequence("Plan with a pause?", "Downtime")
        .doesNotContain("two different keys");
  }

  @Test
  void secondKeyIsTrustedInSnapshotsThatASearchPassesOver() {
    assertThat(searchForAnUnchangedRole)
        .contains("Searched 1 older snapshot")
        .doesNotContain("two different keys");
  }

  /** A target with the first key gets the snapshot unchanged, and any other gets it rewritten. */
  @ParameterizedTest
  @ValueSource(strings = {"first", "other"})
  void restoreWarnsOfTwoKeysBeforeItsFirstQuestion(String targetKey) {
    try (LocalCluster target =
        LocalCluster.builder().product(Product.OPENBAO).autoUnseal(targetKey).start()) {
      TestCommandLine cli = TestCommandLine.onTerminal(target.variables());
      List<String> warningsAtQuestion = new ArrayList<>();
      cli.when("Is that cluster still running?", () -> warningsAtQuestion.add(cli.err()));

      cli.run(keys("first", "second", targetKey), "restore", rotated, "--decrypt", "--dry-run");

      assertThat(warningsAtQuestion).as(cli::err).first().asString().contains("two different keys");
    }
  }

  @Test
  void copyNamesTheWayOut() {
    try (LocalCluster copy =
        LocalCluster.builder().product(Product.OPENBAO).autoUnseal("copy").start()) {
      CommandRunner cli = new CommandRunner(copy.variables());
      List<String> all = keys("first", "second", "copy");
      cli.answer(all, "restore", rotated, "--copy", "--no-backup", "--confirm=127.0.0.1")
          .assertExitCode(0);
      copy.admin().delete("sys/auth/lost");

      Result refused = cli.answer(all, "recover", "auth/lost/", "--snapshot", rotated, "--dry-run");
      Result afterwards =
          cli.answer(
              keys("third", "copy"),
              "recover",
              "auth/later/",
              "--snapshot",
              withNewRootKey,
              "--dry-run");

      assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(refused.err()).contains("keys.md#two-static-keys");
      assertThat(afterwards.assertExitCode(0).out())
          .contains("Downtime")
          .doesNotContain("two different keys");
    }
  }

  @Test
  void secondKeyProvesNothingOnceTheClusterHasDroppedIt() {
    assertThat(diffAfterTwoRotations.err()).contains("two different keys");
    assertThat(undoAfterTwoRotations.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(undoAfterTwoRotations.err()).contains("can't be checked for tampering");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void undoNeedsAReviewIfNoKeyVouchesForTheSnapshot(boolean isOnTerminal) {
    String policy = "sys/policies/acl/app";
    withRecoveryKeys.leader();
    withRecoveryKeys.admin().delete(policy);
    TestCommandLine script = new TestCommandLine(withRecoveryKeys.variables()).in(folder);

    Result refused = script.answer(keys("second"), "undo", beforeRotation, "--confirm=127.0.0.1");

    assertThat(refused.assertExitCode(3).err()).contains("a person must review");
    assertThat(withRecoveryKeys.admin().statusOf(policy)).hasValue(404);

    if (isOnTerminal) {
      TestCommandLine.onTerminal(withRecoveryKeys.variables())
          .answer(List.of(LocalNode.sealKey("second"), "127.0.0.1"), "undo", beforeRotation)
          .assertExitCode(0);
    } else {
      String plan = folder.resolve("plan.json").toString();
      String[] advice =
          PrintedCommand.allIn(refused.err()).getLast().arguments().stream()
              .map(word -> word.equals("plan.json") ? plan : word)
              .toArray(String[]::new);
      script.answer(keys("second"), advice).assertExitCode(0);
      script
          .answer(keys("second"), "undo", "--plan", plan, "--confirm=127.0.0.1")
          .assertExitCode(0);
    }
    assertThat(withRecoveryKeys.admin().statusOf(policy)).hasValue(200);
  }

  @Test
  void diffAsksForTheKeyFromBeforeARotation() {
    Result checked = diff(withRecoveryKeys, beforeRotation, "second", "first").assertExitCode(0);

    assertThat(checked.out()).contains("+ kv/");
    assertThat(checked.err())
        .contains("earlier static seal key 'first'")
        .doesNotContain("tampered with", "Use the snapshot only if");
  }

  @Test
  void diffWithoutTheEarlierKeyWarnsOfForgery() {
    Result unchecked = diff(withRecoveryKeys, beforeRotation, "second").assertExitCode(0);

    assertThat(unchecked.out()).contains("+ kv/");
    assertThat(unchecked.err()).contains("Use the snapshot only if");
  }

  private static String searchForAnUnchangedRole(LocalCluster cluster) throws IOException {
    String role = "auth/token/roles/ci";
    Path history = Files.createDirectory(folder.resolve("history"));
    for (String name : List.of("0.snap", "1.snap")) {
      cluster.admin().post(role);
      cluster.admin().snapshot(history.resolve(name));
    }
    return recoverWithYes(cluster, role, "--history=" + history);
  }

  /**
   * Enters both keys on a terminal, answers the first question with yes, and returns the output.
   */
  private static String recoverWithYes(LocalCluster cluster, String path, String option) {
    TestCommandLine cli = TestCommandLine.onTerminal(cluster.variables());
    cli.run(
        List.of(LocalNode.sealKey("first"), LocalNode.sealKey("second"), "y"),
        "recover",
        path,
        option);
    return cli.out() + cli.err();
  }

  private static Result diff(LocalCluster cluster, String snapshot, String... keyIds) {
    cluster.leader();
    return new CommandRunner(cluster.variables()).answer(keys(keyIds), "diff", snapshot);
  }

  private static void rotate(LocalCluster cluster, String key) {
    cluster.leader().configure(List.of(), key, "first");
    cluster.restart();
  }

  private static List<String> keys(String... ids) {
    return Stream.of(ids).map(LocalNode::sealKey).toList();
  }
}
