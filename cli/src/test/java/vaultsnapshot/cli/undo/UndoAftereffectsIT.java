package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.DynamicUsers;

/** What an incident has done beyond the records that it has written. */
@Tag("both-products-weekly")
final class UndoAftereffectsIT {
  private static final String VALUE = "{'data':{'a':'%s'}}";

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  private static JsonPlan undo(String[] incident) {
    return JsonPlan.of(vault.undo(incident[0], incident[1], "--json"), 0);
  }

  private static String endOf(String engine, String name) {
    return vault
        .read(engine + "/data/" + name)
        .getAsJsonObject("metadata")
        .get("deletion_time")
        .getAsString();
  }

  @Test
  void secondRunBuildsTheRevocationList() {
    vault.enable("pki", "pki");
    vault.write(
        "pki/root/generate/internal", "{'common_name':'ca','issuer_name':'ca','key_type':'ec'}");
    String[] incident = vault.around(() -> vault.delete("pki/issuer/ca"));
    vault.undoAndCrashAfterPause(incident).assertExitCode(3);

    JsonPlan plan = undo(incident);

    assertThat(plan.codes("pki/issuer/ca")).contains(SideEffect.REBUILDS_CRL);
    assertThat(plan.status()).isEqualTo("complete");
    assertThat(vault.read("pki/issuer/ca/crl", "crl")).contains("BEGIN X509 CRL");
    assertThat(vault.undo(incident).assertExitCode(0).output())
        .contains("There is nothing to undo");
  }

  @Test
  @Tag("vault")
  void secondRunRotatesTheStaticRole() {
    try (PostgresServer database = PostgresServer.start()) {
      DynamicUsers.enable(vault.admin(), database);
      database.query("CREATE ROLE fixed LOGIN");
      vault.write(
          "database/static-roles/fixed",
          "{'db_name':'db','username':'fixed','rotation_period':'24h'}");
      String[] incident =
          vault.around(() -> {
            vault.write("database/rotate-role/fixed", "{}");
            vault.delete("database/static-roles/fixed");
          });
      vault.undoAndCrashAfterPause(incident).assertExitCode(3);

      assertThat(undo(incident).codes("database/static-roles/fixed"))
          .contains(SideEffect.ROTATES_PASSWORD);

      assertThat(database.accepts("fixed", vault.read("database/static-creds/fixed", "password")))
          .isTrue();
      assertThat(vault.undo(incident).assertExitCode(0).output())
          .contains("There is nothing to undo");
      vault.delete("sys/mounts/database");
    }
  }

  @Test
  void trimmedVersionsComeBackUnderAnotherName() {
    vault.enable("transit", "transit");
    String old =
        vault.write("transit/encrypt/k", "{'plaintext':'aGk='}").get("ciphertext").getAsString();
    String[] incident =
        vault.around(() -> {
          vault.write("transit/keys/k/rotate", "{}");
          vault.write(
              "transit/keys/k/config",
              "{'min_decryption_version':2,'min_encryption_version':2,'deletion_allowed':true}");
          vault.write("transit/keys/k/trim", "{'min_available_version':2}");
        });

    String output = vault.undo(incident).assertExitCode(3).output();

    assertThat(output).contains("Not everything is undone: 1 conflict.");
    assertThat(vault.read("transit/keys/k", "deletion_allowed")).isEqualTo("false");
    vault.follow(output).assertExitCode(0);
    vault.write("transit/decrypt/k-untrimmed", "{'ciphertext':'%s'}", old);
    assertThat(vault.undo(incident).assertExitCode(3).output()).contains("Nothing was changed");
  }

  @Test
  void laterVersionsOutliveTheIncidentsLifetime() {
    vault.enable("brief", "kv2");
    vault.write("brief/metadata/own", "{'delete_version_after':'24h'}");
    String[] incident =
        vault.around(() -> {
          vault.write("brief/config", "{'delete_version_after':'24h'}");
          vault.write("brief/data/during", VALUE, "new");
        });
    List.of("later", "own", "deleted")
        .forEach(name -> vault.write("brief/data/" + name, VALUE, "new"));
    vault.delete("brief/data/deleted");

    assertThat(undo(incident).notes("brief/later")).contains(SideEffect.UNDELETES_VERSIONS.note(1));

    assertThat(List.of(endOf("brief", "during"), endOf("brief", "later"))).containsOnly("");
    assertThat(endOf("brief", "own")).isNotEmpty();
    assertThat(vault.has("brief/data/deleted")).isFalse();
    assertThat(vault.undo(incident).assertExitCode(0).output())
        .contains("There is nothing to undo");
  }

  @Test
  void versionThatHasExpiredByASecretsOwnSettingComesBack() {
    vault.enable("gone", "kv2");
    vault.write("gone/data/db", VALUE, "old");
    String[] incident =
        vault.around(() -> vault.write("gone/metadata/db", "{'delete_version_after':'1s'}"));
    vault.write("gone/data/db", VALUE, "later");
    Waiting.until("the expiry", Duration.ofSeconds(10), () -> !vault.has("gone/data/db"));

    vault.undo(incident).assertExitCode(0);

    assertThat(vault.read("gone/data/db").toString()).contains("later");
  }

  @Test
  void versionsThatALowerLimitHasRemovedAreNamed() {
    vault.enable("few", "kv2");
    List.of("first", "second", "third").forEach(value -> vault.write("few/data/db", VALUE, value));
    String[] incident = vault.around(() -> vault.write("few/config", "{'max_versions':2}"));
    vault.write("few/data/db", VALUE, "later");

    String output = vault.undo(incident).assertExitCode(0).output();

    assertThat(output)
        .contains("removed older versions (1, 2)", "Older versions of 1 secret are still missing");
    assertThat(vault.follow(output).assertExitCode(0).output()).contains("second");
  }

  @Test
  void expiredSecretIsListedAndStaysExpired() {
    vault.enable("expiring", "kv2");
    vault.write("expiring/config", "{'delete_version_after':'5s'}");
    vault.write("expiring/data/db", VALUE, "old");
    String from = vault.snapshot();
    Waiting.until("the expiry", Duration.ofSeconds(20), () -> !vault.has("expiring/data/db"));

    assertThat(vault.diff(from)).contains("- expiring/db expired");
    JsonPlan plan = JsonPlan.of(vault.undo(from, "--path", "expiring/db", "--json"), 0);
    assertThat(plan.codes("expiring/db")).contains(MergeSkipReason.EXPIRED);
    assertThat(plan.changes()).isEmpty();
  }
}
