package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.operator.OperatorSteps;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.LdapServer;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** {@code undo} leaves {@link RoutineWork} alone. */
@Tag("both-products")
@Tag("vault")
final class RoutineWorkIT {
  private static final String POLICY = "sys/policies/acl/app";

  @AutoClose private static PostgresServer database;
  @AutoClose private static LdapServer ldap;
  @AutoClose private static OperatedCluster vault;
  @AutoClose private static RoutineWork work;
  private static String[] routine;

  @BeforeAll
  static void runRoutineWork() {
    if (Product.chosen() == Product.VAULT) {
      ldap = LdapServer.start();
    }
    database = PostgresServer.start();
    vault = new OperatedCluster(LocalCluster.builder().withRawStorage().start());
    vault.write(POLICY, "{'policy':'# app'}");
    work = new RoutineWork(vault);
    List<Runnable> steps = new ArrayList<>(work.prepare(database));
    steps.addAll(
        Product.chosen() == Product.VAULT ? work.prepareVault(ldap) : work.prepareOpenBao());
    routine = vault.around(() -> steps.forEach(Runnable::run));
    work.refreshCrl();
  }

  /**
   * Runs {@code undo}, and returns its output. Any write would need a confirmation, and gets none.
   */
  private static String undoWithoutConfirmation(String from, String to, String... options) {
    String[] arguments =
        Stream.concat(Stream.of("undo", from, to), Stream.of(options)).toArray(String[]::new);
    return vault
        .run(new TestCommandLine(vault.variables()), List.of(), arguments)
        .assertExitCode(0)
        .output();
  }

  @Test
  void routineWorkAloneIsNothingToUndo() {
    assertThat(undoWithoutConfirmation(routine[0], routine[1]))
        .doesNotContain("/scheduled", "fixed", "auth/cert/", "ldap/library", "ldap/password");
  }

  @Test
  void onlyTheDeletedPolicyIsWritten() {
    vault.delete(POLICY);
    String to = vault.snapshot();
    undoWithoutConfirmation(routine[0], to, "--exclude", POLICY);

    assertThat(vault.undo(routine[0], to).assertExitCode(0).output())
        .doesNotContain(PauseProgress.stageMessage(RestoreStage.PAUSING));

    assertThat(vault.diff(to)).containsExactly("+ " + POLICY);
    assertThat(database.accepts("fixed", vault.read("database/static-creds/fixed", "password")))
        .isTrue();
    if (Product.chosen() == Product.VAULT) {
      String password =
          vault.write("ldap/library/returned/check-out", "{}").get("password").getAsString();
      assertThat(ldap.accepts("returned", password)).isTrue();
      assertThat(
              vault.admin().call("POST", "ldap/library/lent/check-out", Optional.empty()).status())
          .isEqualTo(400);
    }
  }

  @Test
  void oidcKeyThatWasRotatedAfterALeakKeepsItsCurrentKeys() {
    String key = "identity/oidc/key/leaked";
    Set<String> unrelated = publishedKeys();
    vault.write(key, "{'algorithm':'ES256','allowed_client_ids':'*'}");
    vault.write("identity/oidc/role/app", "{'key':'leaked'}");
    vault.write("identity/oidc/role/retired", "{'key':'leaked'}");
    List<String> leaked = publishedKeys().stream().filter(id -> !unrelated.contains(id)).toList();
    String[] incident =
        vault.around(() -> {
          vault.write(key + "/rotate", "{'verification_ttl':0}");
          vault.write(key + "/rotate", "{'verification_ttl':0}");
          vault.delete("identity/oidc/role/retired");
          Waiting.until(
              "the keys' expiry",
              Duration.ofSeconds(10),
              () -> Collections.disjoint(leaked, publishedKeys()));
        });

    String output = vault.undo(incident[0], incident[1], "--path", key).assertExitCode(0).output();

    assertThat(publishedKeys()).doesNotContainAnyElementsOf(leaked);
    OperatorSteps.runSuggested(vault, output, "--old-credentials").assertExitCode(0);
    assertThat(publishedKeys()).containsAll(leaked);
  }

  private static Set<String> publishedKeys() {
    return Json.objects(vault.admin().get("identity/oidc/.well-known/keys").body(), "keys").stream()
        .map(key -> key.get("kid").getAsString())
        .collect(Collectors.toSet());
  }

  @Test
  void versionThatTheOldLifetimeWouldHaveDeletedStaysDeleted() {
    vault.enable("brief", "kv2");
    vault.write("brief/config", "{'delete_version_after':'2s'}");
    String[] incident =
        vault.around(() -> vault.write("brief/config", "{'delete_version_after':'1s'}"));
    vault.write("brief/data/db", "{'data':{'a':'b'}}");
    Instant expired = Instant.now().plusSeconds(3);
    JsonElement versions = vault.read("brief/metadata/db").get("versions");
    Waiting.until(
        "the old lifetime's end", Duration.ofSeconds(10), () -> Instant.now().isAfter(expired));

    vault.undo(incident).assertExitCode(0);

    assertThat(vault.read("brief/metadata/db").get("versions")).isEqualTo(versions);
  }

  @Test
  @Tag("openbao-only")
  void controlGroupIsAnOrdinaryPolicyInOpenBao() {
    String policy = "sys/policies/acl/control-group";
    vault.write(policy, "{'policy':'# mine'}");
    String[] incident = vault.around(() -> vault.delete(policy));

    vault.undo(incident).assertExitCode(0);
    assertThat(vault.has(policy)).isTrue();

    vault.delete(policy);
    vault.recover(incident[0], policy).assertExitCode(0);
    assertThat(vault.has(policy)).isTrue();
  }
}
