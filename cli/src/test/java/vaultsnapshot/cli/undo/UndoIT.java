package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;

/** Reverts incidents, while people go on working. */
@Tag("both-products")
final class UndoIT {
  private static final String PASSWORD = "{'password':'secret'}";

  @AutoClose private static OperatedCluster vault;
  private static String userpass;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    vault.enable("busy", "kv1");
    userpass = vault.enable("auth/userpass", "userpass");
  }

  /** Changes these secrets from "old" to "new", between two snapshots. */
  private static Incident change(List<String> names) {
    names.forEach(name -> vault.putSecret(name, "old"));
    String from = vault.snapshot();
    names.forEach(name -> vault.putSecret(name, "new"));
    return new Incident(from, vault.snapshot());
  }

  private record Incident(String from, String to) {}

  @Test
  @Tag("openbao-only")
  void optionsChooseWhatGoesBack() throws IOException {
    List<String> names = List.of("app/a", "app/b", "app/kept", "line", "other");
    Incident incident = change(names);
    Path lines = Files.writeString(vault.file("undo.txt"), "~ secret/line  version 1 -> 2\n");

    Result result =
        vault.undo(
            incident.from(),
            incident.to(),
            "--path",
            "secret/app",
            "--exclude",
            "secret/app/kept",
            "--paths",
            lines.toString());

    assertThat(result.assertExitCode(0).output()).doesNotContain("Pausing");
    assertThat(names).map(vault::getSecret).containsExactly("old", "old", "new", "old", "new");
  }

  @Test
  @Tag("openbao-only")
  void misspelledExclusionStopsEverything() {
    Incident incident = change(List.of("typo/kept"));

    assertThat(
            vault
                .undo(incident.from(), incident.to(), "--exclude", "secret/typo/kpet")
                .assertExitCode(2)
                .output())
        .contains("nothing has changed at secret/typo/kpet");
    assertThat(vault.getSecret("typo/kept")).isEqualTo("new");
  }

  @Test
  @Tag("openbao-only")
  void yesIsNotEnough() {
    Incident incident = change(List.of("unconfirmed"));
    TestCommandLine cli = new TestCommandLine(vault.variables());

    assertThat(
            vault
                .run(cli, List.of("yes"), "undo", incident.from(), incident.to())
                .assertExitCode(2)
                .output())
        .contains("--confirm");
    assertThat(vault.getSecret("unconfirmed")).isEqualTo("new");
  }

  @Test
  @Tag("openbao-only")
  void groupThatHasKeptItsIdGoesBackWithoutAPause() throws IOException {
    String group = "identity/group/name/same-id";
    vault.write(group, "{'policies':'a'}");
    String from = vault.snapshot();
    vault.write(group, "{'policies':'a,b'}");
    Path line = Files.writeString(vault.file("group.txt"), "~ " + group + "\n");

    assertThat(
            vault
                .undo(from, vault.snapshot(), "--paths", line.toString())
                .assertExitCode(0)
                .output())
        .doesNotContain("Pausing");
    assertThat(Json.textList(vault.read(group), "policies")).containsExactly("a");
  }

  @Test
  void conflictOfAMovedMountSaysWhereItsDataIs() {
    vault.enable("reused", "kv1");
    vault.write("reused/db", "{'value':'original'}");
    String from = vault.snapshot();
    // An undo moves a mount to this path, so the advice must choose another one.
    vault.move("reused", "reused-replaced");
    String to = vault.snapshot();
    vault.enable("reused", "kv1");
    vault.write("reused/db", "{'value':'later'}");

    assertThat(vault.undo(from, to).assertExitCode(3).output())
        .containsSubsequence(
            "its data is now at reused-replaced/",
            "vault secrets move reused/ reused-replaced-2/",
            "vault secrets move reused-replaced/ reused/");

    vault.move("reused", "reused-replaced-2");
    vault.move("reused-replaced", "reused");
    vault.undo(from, to).assertExitCode(0);
    assertThat(vault.read("reused/db", "value")).isEqualTo("original");
    assertThat(vault.read("reused-replaced-2/db", "value")).isEqualTo("later");
  }

  @Test
  void authMethodsThatWereEnabledAgainStopEverything() {
    vault.putSecret("waits", "old");
    for (String path : List.of("auth/one", "auth/two")) {
      vault.enable(path, "userpass");
      vault.write(path + "/users/old", PASSWORD);
    }
    vault.write("sys/quotas/rate-limit/one", "{'path':'auth/one/','rate':500}");
    String from = vault.snapshot();
    vault.putSecret("waits", "accident");
    for (String path : List.of("auth/one", "auth/two")) {
      vault.delete("sys/" + path);
      vault.enable(path, "userpass");
      vault.write(path + "/users/new", PASSWORD);
    }
    vault.write("sys/quotas/rate-limit/one", "{'path':'auth/one/','rate':500}");
    vault.logIn("auth/one/login/new", PASSWORD);
    String to = vault.snapshot();

    assertThat(vault.undo(from, to).assertExitCode(3).output())
        .contains(
            "Either command revokes its tokens (currently 1)",
            "vault auth disable one/",
            "vault auth move auth/two/ auth/two-replaced/");
    assertThat(vault.getSecret("waits")).isEqualTo("accident");

    vault.delete("sys/auth/one");
    vault.move("auth/two", "auth/two-replaced");
    vault.undo(from, to, "--exclude", "auth/two-replaced/").assertExitCode(0);
    List.of("one", "two").forEach(method -> vault.logIn("auth/" + method + "/login/old", PASSWORD));
    assertThat(vault.read("sys/quotas/rate-limit/one", "path")).isEqualTo("auth/one/");
  }

  /** Entities and a group are deleted, and people work on identities before the undo. */
  @Nested
  final class LaterWorkOnIdentities {
    private static String from;
    private static Result ofTheNewGroup;
    private static Result ofTheRest;

    @BeforeAll
    static void undoTheIncident() {
      List<String> people = List.of("rejoins", "locked-out");
      people.forEach(name -> vault.write("auth/userpass/users/" + name, PASSWORD));
      people.forEach(name -> vault.alias(vault.identity("entity", name, "{}"), userpass, name));
      vault.identity(
          "group", "edited", "{'member_entity_ids':'%s'}", vault.id("entity", "rejoins"));
      vault.identity("group", "new-id", "{}");
      from = vault.snapshot();
      vault.delete(
          "identity/entity/name/rejoins",
          "identity/entity/name/locked-out",
          "identity/group/name/new-id");
      vault.identity("group", "new-id", "{}");
      String to = vault.snapshot();
      vault.write("identity/group/name/edited", "{'policies':'later'}");
      vault.write("identity/group/name/new-id", "{'policies':'later'}");
      vault.write(
          "identity/entity/id/"
              + vault
                  .logIn("auth/userpass/login/locked-out", PASSWORD)
                  .get("entity_id")
                  .getAsString(),
          "{'disabled':true}");

      ofTheNewGroup = vault.undo(from, to, "--path", "identity/group/name/new-id", "--json");
      ofTheRest = vault.undo(from, to, "--exclude", "identity/group/name/new-id", "--json");
    }

    @Test
    void newGroupThatWasEditedIsAConflict() {
      JsonPlan plan = JsonPlan.of(ofTheNewGroup, 3);

      assertThat(plan.skipped(Category.CONFLICT)).contains("identity/group/name/new-id");
      assertThat(plan.codes("identity/group/name/new-id"))
          .contains(MergeSkipReason.SUCCESSOR_EDITED);
    }

    @Test
    void entityJoinsItsEditedGroupAgain() {
      assertThat(
              Json.textList(
                  vault.logIn("auth/userpass/login/rejoins", PASSWORD), "identity_policies"))
          .containsExactly("later");
    }

    @Test
    void aliasConflictIdentifiesTheAuthMethod() {
      String entity = "identity/entity/name/locked-out";

      for (Result result : List.of(ofTheRest, vault.recover(from, entity, "--json"))) {
        assertThat(JsonPlan.of(result, 3).notes(entity))
            .filteredOn(
                note -> note.is(MergeSkipReason.ALIAS_TAKEN) || note.is(ItemProblem.ALIAS_IN_USE))
            .extracting(note -> note.paths().getLast().text())
            .containsOnly("auth/userpass/");
      }
    }

    @Test
    void userWhoWasLockedOutLaterStaysLockedOut() {
      String entity = "identity/entity/name/locked-out";

      assertThat(JsonPlan.of(ofTheRest, 3).codes(entity)).contains(MergeSkipReason.ALIAS_TAKEN);
      assertThat(ofTheRest.err()).doesNotContain("Undone.");
      assertThat(JsonPlan.of(vault.recover(from, entity, "--json"), 3).codes(entity))
          .contains(ItemProblem.ALIAS_IN_USE);
      assertThatThrownBy(() -> vault.logIn("auth/userpass/login/locked-out", PASSWORD))
          .hasMessageContaining("403");
    }
  }

  @Test
  @Tag("openbao-only")
  void whatIsNotBackIsListed() {

    vault.write("busy/raced", "{'value':'old'}");
    String from = vault.snapshot();
    vault.write("busy/raced", "{'value':'accident'}");
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when(
        "Comparing the cluster",
        () -> vault.write("busy/raced", "{'value':'the pipeline still runs'}"));

    Result result = vault.run(cli, List.of(), "undo", from, "--confirm", "127.0.0.1");

    assertThat(result.assertExitCode(3).output())
        .containsSubsequence("Comparing the cluster", "Conflicts", "busy/raced")
        .doesNotContain("Undone.");
  }

  @Test
  @Tag("openbao-only")
  void planNamesTheLastSnapshotThatHasADeletedEngine() {
    vault.enable("growing", "kv1");
    Map<String, String> bucket = new HashMap<>(Buckets.newBucket("prod"));
    for (int hour = 0; hour < 6; hour++) {
      if (hour < 3) {
        vault.write("growing/" + hour, "{'a':'b'}");
      } else if (hour == 3) {
        vault.delete("sys/mounts/growing");
      }
      Buckets.put(bucket, "prod/20251224T0%d0000Z.snap".formatted(hour), Path.of(vault.snapshot()));
    }
    bucket.putAll(vault.variables());

    Result result =
        new CommandRunner(bucket)
            .answer(
                vault.keys(),
                "undo",
                "2025-12-24T00:00Z",
                "2025-12-24T05:00Z",
                "--dry-run",
                "--json");

    assertThat(JsonPlan.of(result, 0).notices())
        .filteredOn(notice -> notice.is(PlanNotice.NEWER_SNAPSHOT))
        .singleElement()
        .satisfies(notice -> {
          assertThat(notice.paths()).containsExactly(new FullPath("growing/"));
          assertThat(notice.values().getFirst()).matches("s3://\\S+/prod/20251224T020000Z.snap");
        });
  }
}
