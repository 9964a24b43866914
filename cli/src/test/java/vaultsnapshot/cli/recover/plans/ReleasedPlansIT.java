package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Tries the plans in {@code saved-plans}, which version 0.3.0 saved for a throwaway cluster. Those
 * in {@code 0.4} are the same plans from version 0.4.0. Between them, they have every kind of state
 * that a MAC covers. {@code 0.8} has the directory of a run of version 0.8.0, and its saved revert.
 * {@code 0.10} has plans of version 0.10.0 that replace a group and a mount, and {@code 0.11} one
 * that moves a secret aside. {@code 0.12} and {@code 0.13} have one that moves a KV v2 secret
 * aside, with three versions of which the first is deleted. Never regenerate them.
 */
final class ReleasedPlansIT {
  private static final Path FIXTURES = Repository.file("cli/src/test/resources/saved-plans");
  @AutoClose private static OperatedCluster vault;
  private static ClusterKeys keys;

  @BeforeAll
  static void restoreTheDamagedCluster() throws IOException {
    keys = readKeys("keys", "s.");
    vault = new OperatedCluster(LocalCluster.builder().product(Product.OPENBAO).start());
    forceRestore(vault, "after.snap", keys);
  }

  private static ClusterKeys readKeys(String name, String tokenPrefix) throws IOException {
    JsonObject stored = read(name);
    return new ClusterKeys(
        tokenPrefix + stored.get("root_token_without_prefix").getAsString(),
        Json.textList(stored, "keys_base64"),
        1);
  }

  private static void forceRestore(OperatedCluster vault, String snapshot, ClusterKeys keys) {
    LocalNode node = vault.cluster().leader();
    vault.admin().restore(FIXTURES.resolve(snapshot), true);
    Waiting.until("the node seals itself", Duration.ofMinutes(1), node::isSealed);
    node.kill();
    node.start();
    node.unseal(keys);
    node.awaitUnsealed();
    vault.cluster().leader();
  }

  private static JsonObject read(String name) throws IOException {
    return Json.parseObject(Files.readString(FIXTURES.resolve(name + ".json"))).orElseThrow();
  }

  private static JsonPlan apply(String name, String option) throws IOException {
    return apply(name, option, 0);
  }

  private static JsonPlan apply(String name, String option, int expectedExitCode)
      throws IOException {
    return apply(vault, keys, read(name), option, expectedExitCode);
  }

  private static JsonPlan apply(
      OperatedCluster vault, ClusterKeys keys, JsonObject plan, String option, int expectedExitCode)
      throws IOException {
    for (JsonObject snapshot : Json.objects(plan, "snapshots")) {
      snapshot.addProperty(
          "location", FIXTURES.resolve(snapshot.get("location").getAsString()).toString());
    }
    Path file = Files.writeString(vault.file("plan.json"), plan.toString());
    TestCommandLine cli = vault.withToken(keys.rootToken());
    List<String> arguments =
        new ArrayList<>(List.of(plan.get("command").getAsString(), "--plan=" + file, "--json"));
    arguments.addAll(List.of(option.split(" ")));
    int exitCode = cli.run(keys.unsealKeys(), arguments.toArray(String[]::new));
    assertThat(exitCode).as(cli.err()).isEqualTo(expectedExitCode);
    JsonPlan result = JsonPlan.parse(cli.out());
    if (exitCode == 2 || (exitCode == 3 && result.status().equals("out-of-date"))) {
      assertThat((cli.out() + cli.err()).replaceAll("\\s+", " "))
          .contains("may come from an older release");
    }
    return result;
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "0.4/undo"})
  void planWithoutTheCurrentMacOfItsExclusionsIsRefused(String name) throws IOException {
    assertThat(apply(name, "--dry-run", 2).status()).isEqualTo("not-started");
  }

  /**
   * The plans in {@code access} were saved on a Vault cluster, because OpenBao has no GitHub auth
   * method. Each name ends with the version that saved the plan. They recreate a role with
   * bindings, a GitHub team, a disabled entity and a group with a subgroup, and move a group alias
   * back. They also update one RADIUS configuration, and create another.
   */
  @Nested
  @Tag("vault")
  final class AccessChanges {
    @AutoClose private static OperatedCluster cluster;
    private static ClusterKeys clusterKeys;

    @BeforeAll
    static void restoreTheDamagedCluster() throws IOException {
      clusterKeys = readKeys("access/keys", "hvs.");
      cluster = new OperatedCluster(LocalCluster.builder().product(Product.VAULT).start());
      forceRestore(cluster, "access/after.snap", clusterKeys);
    }

    private static JsonPlan dryRun(JsonObject plan, int expectedExitCode) throws IOException {
      return apply(cluster, clusterKeys, plan, "--dry-run", expectedExitCode);
    }

    @ParameterizedTest
    @CsvSource({"undo-0.13, auth/github/map/teams/ops", "recover-0.14, auth/radius/config"})
    void planThatHidesPoliciesIsOutOfDate(String name, String path) throws IOException {
      assertThat(dryRun(read("access/" + name), 3).codes(path))
          .contains(ItemProblem.CHANGED_SINCE_SAVED);
    }

    @ParameterizedTest
    @CsvSource({
      "identity/entity/name/disabled, notes",
      "auth/approle/role/bound, fields",
      "auth/github/map/teams/ops, fields"
    })
    void newPlanMustKeepWhatItShowed(String path, String list) throws IOException {
      JsonObject plan = saveUndo();
      new JsonPlan(plan).change(path).getAsJsonArray(list).remove(0);

      assertThat(dryRun(plan, 3).codes(path)).contains(ItemProblem.CHANGED_SINCE_SAVED);
    }

    @Test
    void newPlanWritesRadiusPolicies() throws IOException {
      BaoApi root = cluster.admin().withToken(clusterKeys.rootToken());
      try {
        apply(cluster, clusterKeys, saveUndo(), "--confirm=127.0.0.1", 0);

        for (String path : List.of("auth/radius/config", "auth/unset/config")) {
          assertThat(Json.textList(root.get(path).data(), "unregistered_user_policies"))
              .containsExactly("admin");
        }
      } finally {
        cluster.restore(FIXTURES.resolve("access/after.snap").toString(), root);
      }
    }

    private static JsonObject saveUndo() throws IOException {
      Path file = cluster.file("new.json");
      TestCommandLine cli = cluster.withToken(clusterKeys.rootToken());
      String snapshot = FIXTURES.resolve("access/before.snap").toString();
      int exitCode = cli.run(clusterKeys.unsealKeys(), "undo", snapshot, "--out=" + file);
      assertThat(exitCode).as(cli.err()).isZero();
      return Json.parseObject(Files.readString(file)).orElseThrow();
    }

    @Test
    void newPlanShowsRadiusPolicies() throws IOException {
      JsonPlan plan = dryRun(saveUndo(), 0);

      assertThat(plan.fields("auth/radius/config"))
          .containsExactly(
              new FieldDiff.ListDiff(
                  "unregistered_user_policies", List.of("guest"), List.of("admin")));
      assertThat(plan.fields("auth/unset/config"))
          .containsExactly(
              new FieldDiff.ListDiff("unregistered_user_policies", List.of(), List.of("admin")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth/radius/config", "auth/unset/config"})
    void newPlanIsRefusedIfItHidesRadiusPoliciesLikeAnOlderOne(String path) throws IOException {
      JsonObject plan = saveUndo();
      JsonObject older = new JsonPlan(read("access/undo-0.14")).change(path);
      new JsonPlan(plan).change(path).add("fields", older.get("fields"));

      assertThat(dryRun(plan, 3).codes(path)).contains(ItemProblem.CHANGED_SINCE_SAVED);
    }

    @Test
    void planDoesNotBecomeOlderByLosingTheMacOfItsExclusions() throws IOException {
      JsonObject plan = saveUndo();
      plan.remove("excludedMac");

      assertThat(dryRun(plan, 2).status()).isEqualTo("not-started");
    }
  }

  /**
   * The plans in {@code 0.16} have a cluster of their own. For both commands, one needs a pause and
   * one writes only a role. Two write a PKI role to another path than the snapshot's, and don't
   * count that as an access change. One also lists the paths that resemble a mistyped one.
   */
  @Nested
  final class SavedByVersion16 {
    @AutoClose private static OperatedCluster cluster;
    private static ClusterKeys clusterKeys;
    private static BaoApi root;

    @BeforeAll
    static void startTheCluster() throws IOException {
      clusterKeys = readKeys("0.16/keys", "s.");
      cluster = new OperatedCluster(LocalCluster.builder().product(Product.OPENBAO).start());
      forceRestore(cluster, "0.16/after.snap", clusterKeys);
      root = cluster.admin().withToken(clusterKeys.rootToken());
    }

    @ParameterizedTest
    @CsvSource({
      "recover-pause, --confirm=127.0.0.1 --yes, 0, auth/userpass/users/deleted, token_policies, app",
      "undo-pause, --confirm=127.0.0.1, 0, auth/userpass/users/deleted, token_policies, app",
      "recover-roles, --confirm=127.0.0.1, 0, auth/approle/role/edited, token_policies, app",
      "undo-roles, --confirm=127.0.0.1, 0, auth/approle/role/edited, token_policies, app",
      "recover-mistyped, --yes, 3, sys/policies/acl/app, policy, kv/*"
    })
    void planWritesAllItsChanges(
        String name, String option, int exitCode, String path, String field, String value)
        throws IOException {
      cluster.restore(FIXTURES.resolve("0.16/after.snap").toString(), root);
      JsonObject plan = read("0.16/" + name);

      JsonPlan result = apply(cluster, clusterKeys, plan, option, exitCode);

      assertThat(result.written()).hasSameElementsAs(new JsonPlan(plan).changes().keySet());
      assertThat(root.get(path).data().get(field).toString()).contains(value);
      assertThat(apply(cluster, clusterKeys, plan, option, exitCode).changes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
      "recover-moved-pki-role, pki-old/roles/web",
      "recover-pki-copy, certs-copy/roles/web"
    })
    void planThatHidesAnAccessChangeIsOutOfDate(String name, String path) throws IOException {
      cluster.restore(FIXTURES.resolve("0.16/after.snap").toString(), root);

      assertThat(apply(cluster, clusterKeys, read("0.16/" + name), "--yes", 3).codes(path))
          .contains(ItemProblem.CHANGED_SINCE_SAVED);
    }

    @ParameterizedTest
    @CsvSource({
      "pki/roles/web, --overwrite, pki-old/roles/web",
      "certs/, --to=certs-copy/, certs-copy/roles/web"
    })
    void newPlanCountsARoleAtAnotherPathAsAnAccessChange(String source, String option, String path)
        throws IOException {
      cluster.restore(FIXTURES.resolve("0.16/after.snap").toString(), root);
      Path file = cluster.file("new.json");
      String snapshot = "--snapshot=" + FIXTURES.resolve("0.16/before.snap");
      cluster
          .withToken(clusterKeys.rootToken())
          .answer(clusterKeys.unsealKeys(), "recover", source, option, snapshot, "--out=" + file)
          .assertExitCode(0);
      JsonObject plan = Json.parseObject(Files.readString(file)).orElseThrow();

      assertThat(apply(cluster, clusterKeys, plan, "--dry-run", 0).flagged("access"))
          .contains(path);

      new JsonPlan(plan).change(path).addProperty("access", false);
      assertThat(apply(cluster, clusterKeys, plan, "--yes", 3).codes(path))
          .contains(ItemProblem.CHANGED_SINCE_SAVED);

      new JsonPlan(plan).change(path).addProperty("access", true);
      apply(cluster, clusterKeys, plan, "--confirm=127.0.0.1 --yes", 0);
      assertThat(root.get(path).data().get("allow_subdomains").getAsBoolean()).isTrue();
    }

    @Test
    void otherSuggestionsForAMistypedPathOutdateNoPlan() throws IOException {
      cluster.restore(FIXTURES.resolve("0.16/after.snap").toString(), root);
      JsonObject plan = read("0.16/recover-mistyped");
      JsonObject absent = Json.objects(plan, "skipped").getLast();
      absent.getAsJsonArray("paths").remove(0);

      assertThat(apply(cluster, clusterKeys, plan, "--yes", 3).written())
          .containsExactly("sys/policies/acl/app");
    }
  }

  /**
   * The plans in {@code 0.16-warned} have a cluster of their own. They only warn of harm that a new
   * plan avoids, so none of them is applied.
   */
  @Nested
  final class WarnedByVersion16 {
    @AutoClose private static OperatedCluster cluster;
    private static ClusterKeys clusterKeys;

    @BeforeAll
    static void startTheCluster() throws IOException {
      clusterKeys = readKeys("0.16-warned/keys", "s.");
      cluster = new OperatedCluster(LocalCluster.builder().product(Product.OPENBAO).start());
      forceRestore(cluster, "0.16-warned/after.snap", clusterKeys);
      // The user temp has this policy, so it needs the deny rule of its deleted entity.
      new BaoSetup(cluster.admin().withToken(clusterKeys.rootToken()))
          .policy("app", "path \"hr/*\" { capabilities = [\"read\"] }");
    }

    @ParameterizedTest
    @CsvSource({
      "recover-pki, pki/certs/revoked, revokes-certificates",
      "recover-limits, secret/raised, kept-max-versions",
      "recover-limits, secret/single, has-newer-version",
      "undo-times, secret/rotated, written-outside",
      "recover-user, auth/userpass/users/temp, restriction-missing",
      "undo-user, auth/userpass/users/temp, restriction-missing"
    })
    void planIsOutOfDateAndSaysWhy(String name, String path, String code) throws IOException {
      JsonPlan result =
          apply(cluster, clusterKeys, read("0.16-warned/" + name), "--confirm=127.0.0.1", 3);

      assertThat(result.status()).isEqualTo("out-of-date");
      assertThat(Json.objects(result.json().getAsJsonObject("result"), "remaining"))
          .anySatisfy(skip -> assertThat(skip.toString()).contains(path, code))
          .as("--plan refuses the options that a remedy would add")
          .allSatisfy(skip -> assertThat(skip.toString()).doesNotContain("remedies"));
    }
  }

  /**
   * The plans in {@code 0.18} have a cluster of their own. In it, {@code secret/rotated} was
   * rotated before the incident. One plan has that as a conflict, and one approves the retired
   * value.
   */
  @Nested
  final class SavedByVersion18 {
    @AutoClose private static OperatedCluster cluster;
    private static ClusterKeys clusterKeys;
    private static BaoApi root;

    @BeforeAll
    static void startTheCluster() throws IOException {
      clusterKeys = readKeys("0.18/keys", "s.");
      cluster = new OperatedCluster(LocalCluster.builder().product(Product.OPENBAO).start());
      forceRestore(cluster, "0.18/now.snap", clusterKeys);
      root = cluster.admin().withToken(clusterKeys.rootToken());
    }

    @ParameterizedTest
    @CsvSource({
      "undo-times, --confirm=127.0.0.1, 3, partial, first",
      "undo-older-value, --confirm=127.0.0.1, 3, out-of-date, wrong",
      "recover-field, --yes, 0, complete, first"
    })
    void planWritesOnlyWhatItsReviewerApproved(
        String name, String option, int exitCode, String status, String damagedValue)
        throws IOException {
      cluster.restore(FIXTURES.resolve("0.18/now.snap").toString(), root);

      JsonPlan result = apply(cluster, clusterKeys, read("0.18/" + name), option, exitCode);

      assertThat(result.status()).isEqualTo(status);
      assertThat(Stream.of("damaged", "rotated", "outside", "twice").map(SavedByVersion18::valueOf))
          .containsExactly(damagedValue, "wrong", "colleague", "latest");
    }

    private static String valueOf(String secret) {
      return root.get("secret/data/" + secret)
          .data()
          .getAsJsonObject("data")
          .get("value")
          .getAsString();
    }
  }

  @Nested
  final class Applied {
    @Test
    void runOfAnOlderVersionIsRevertedByTheCurrentRules() throws IOException {
      Path run = FIXTURES.resolve("0.8");
      BaoApi root = vault.admin().withToken(keys.rootToken());
      vault.restore(run + "/after.snap", root);
      assertThat(apply("0.8/revert", "--dry-run").changes()).hasSize(3);
      root.post("auth/mistaken/users/bob", Json.of("password", "later"));
      TestCommandLine cli = vault.withToken(keys.rootToken());

      int exitCode =
          cli.run(
              keys.unsealKeys(),
              "undo",
              run + "/before.snap",
              run + "/after.snap",
              "--old-credentials=auth/mistaken/users/ann",
              "--old-credentials=auth/mistaken/users/bob",
              "--paths=" + run + "/paths",
              "--confirm=127.0.0.1");

      assertThat(exitCode).as(cli.err()).isZero();
      assertThat(cli.out()).contains("keeps its current password");
      assertThat(vault.logIn("auth/mistaken/login/ann", "{'password':'new'}").has("client_token"))
          .isTrue();
      assertThat(vault.logIn("auth/mistaken/login/bob", "{'password':'later'}").has("client_token"))
          .isTrue();
      assertThat(root.get("mistaken/data/ann").data().get("data"))
          .isEqualTo(Json.of("value", "new"));
      assertThat(root.get("mistaken/metadata/bob").data().get("custom_metadata"))
          .isEqualTo(Json.of("state", "retired"));
    }

    @Test
    void replacementWithoutAComparisonIsOutOfDate() throws IOException {
      BaoApi root = vault.admin().withToken(keys.rootToken());
      vault.restore(FIXTURES.resolve("0.10/after.snap").toString(), root);
      root.post("swapped/db", Json.of("value", "new"));

      for (String name : List.of("0.10/recover-group", "0.10/undo-group")) {
        assertThat(apply(name, "--dry-run", 3).codes("identity/group/name/swapped"))
            .contains(ItemProblem.CHANGED_SINCE_SAVED);
      }
      assertThat(apply("0.10/undo-mount", "--dry-run", 3).codes("swapped/"))
          .contains(ItemProblem.CHANGED_SINCE_SAVED, SideEffect.MOVES_ITEMS_ASIDE);
    }

    @Test
    void movedMountIsCurrentUntilItGetsANewVersion() throws IOException {
      String name = "0.13/undo-mount";
      BaoApi root = vault.admin().withToken(keys.rootToken());
      vault.restore(FIXTURES.resolve("0.12/after.snap").toString(), root);
      assertThat(apply(name, "--dry-run").changes()).containsOnlyKeys("swapped/");

      root.post("swapped/data/db", Json.of("data", Json.of("value", "later")));

      assertThat(apply(name, "--dry-run", 3).codes("swapped/"))
          .contains(ItemProblem.CHANGED_SINCE_SAVED);
    }

    @Test
    void movedMountIsCurrentAfterAnOldVersionExpires() throws IOException {
      BaoApi root = vault.admin().withToken(keys.rootToken());
      vault.restore(FIXTURES.resolve("0.12/after.snap").toString(), root);

      // Like an expiry, this leaves the version with a deletion time in the past.
      root.post("swapped/delete/db", Json.of("versions", List.of(2)));

      assertThat(apply("0.13/undo-mount", "--dry-run").changes()).containsOnlyKeys("swapped/");
    }
  }
}
