package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** OpenBao's transit keys and CAs whose private keys are in a KMS, here a second cluster. */
final class ExternalKeysIT {
  private static final String CONFIGS = "sys/external-keys/configs/";

  @AutoClose private static OperatedCluster kms;
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(LocalCluster.builder().product(Product.OPENBAO).start());
    kms = new OperatedCluster(LocalCluster.builder().product(Product.OPENBAO).start());
    kms.enable("transit", "transit");
    List.of("one", "two").forEach(key -> kms.write("transit/keys/" + key, "{'type':'ecdsa-p256'}"));
  }

  /** Enables a mount that may use the external keys MOUNT:one and MOUNT:two. */
  private static void enable(String mount, String type) throws IOException {
    vault.enable(mount, type);
    vault
        .admin()
        .post(
            CONFIGS + mount,
            Json.of(
                "plugin",
                "transit",
                "address",
                kms.cluster().vaultAddress(),
                "mount_path",
                "transit",
                "token",
                kms.cluster().keys().rootToken(),
                "tls_ca_cert_bytes",
                kms.cluster().ca().pem()));
    for (String key : List.of("one", "two")) {
      vault.write(CONFIGS + mount + "/keys/" + key, "{'name':'%s','version':1}", key);
      vault.write(CONFIGS + mount + "/keys/" + key + "/grants/" + mount, "{}");
    }
  }

  private static void createKey(String mount, String external) {
    vault.write(
        mount + "/keys/app", "{'type':'external-key','external_key_ref':'%s:%s'}", mount, external);
    vault.write(mount + "/keys/app/config", "{'deletion_allowed':true}");
  }

  private static String sign(String mount) {
    return vault.write(mount + "/sign/app", "{'input':'YQ=='}").get("signature").getAsString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void transitKeyMatchesAndIsRecovered(String command) throws IOException {
    enable(command, "transit");
    createKey(command, "one");
    String signature = sign(command);
    vault.write(command + "/keys/app/rotate", "{'external_key_ref':'%s:two'}", command);
    String before = vault.snapshot();
    assertThat(JsonPlan.of(vault.recover(before, command + "/", "--json"), 0).changes()).isEmpty();
    vault.delete(command + "/keys/app");

    (command.equals("undo") ? vault.undo(before) : vault.recover(before, "recover/"))
        .assertExitCode(0);

    assertThat(
            Json.bool(
                vault.write(
                    command + "/verify/app", "{'input':'YQ==','signature':'%s'}", signature),
                "valid"))
        .contains(true);
    assertThat(sign(command)).startsWith("vault:v2:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", "two"})
  void recreatedTransitKeyDoesNotMatch(String external) throws IOException {
    String mount = "now-" + external;
    enable(mount, "transit");
    createKey(mount, "one");
    String before = vault.snapshot();
    vault.delete(mount + "/keys/app");
    createKey(mount, external);

    assertThat(
            JsonPlan.of(vault.recover(before, mount + "/", "--json"), 3).codes(mount + "/keys/app"))
        .contains(ItemProblem.DIFFERENT_KEY);
  }

  @Test
  void lostConfigIsNamedAndRecovered() throws IOException {
    enable("lost", "transit");
    createKey("lost", "one");
    String before = vault.snapshot();
    vault.delete(CONFIGS + "lost");

    assertThat(vault.recover(before, "lost/").assertExitCode(3).output())
        .contains(CONFIGS + "lost/keys/one");
    assertThat(vault.recover(before, CONFIGS + "lost", "--dry-run").assertExitCode(3).output())
        .contains(CONFIGS + "lost/keys/one");
    vault.recover(before, CONFIGS + "lost/keys/one", "--dry-run").assertExitCode(3);
    assertThat(JsonPlan.of(vault.undo(before, "--dry-run", "--json"), 0).flagged("pause"))
        .hasSize(3);
    assertThat(vault.recover(before, "sys/external-keys/").assertExitCode(0).output())
        .doesNotContain(kms.cluster().keys().rootToken());

    assertThat(sign("lost")).startsWith("vault:v1:");
  }

  private static String snapshotWithCa(String mount) throws IOException {
    enable(mount, "pki");
    vault.write(
        mount + "/root/generate/kms",
        "{'common_name':'ca','issuer_name':'root','key_name':'root','external_key_ref':'%s:one'}",
        mount);
    vault.write(mount + "/roles/web", "{'allow_any_name':true,'key_type':'ec','ttl':'1h'}");
    return vault.snapshot();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "disabled"})
  void caWithoutItsKeyNeedsThePause(String mount) throws IOException {
    String before = snapshotWithCa(mount);
    if (mount.equals("disabled")) {
      vault.delete("sys/mounts/disabled");
    } else {
      vault.delete("deleted/issuer/root", "deleted/key/root");
      vault.write(
          "deleted/keys/generate/kms", "{'key_name':'newer','external_key_ref':'deleted:two'}");
    }

    assertThat(vault.recover(before, mount + "/").assertExitCode(3).output())
        .contains("external key", "--exact");
    assertThat(vault.has(mount + "/issuer/root")).isFalse();
    assertThat(vault.has("sys/mounts/" + mount)).isEqualTo(mount.equals("deleted"));
    vault.recover(before, mount + "/", "--exact").assertExitCode(0);

    vault.write(mount + "/issue/web", "{'common_name':'web'}");
    assertThat(vault.has(mount + "/key/newer")).isEqualTo(mount.equals("deleted"));
  }

  @Test
  void caWhoseKeyIsLeftNeedsNoPause() throws IOException {
    String before = snapshotWithCa("pki");
    assertThat(JsonPlan.of(vault.recover(before, "pki/issuer/root", "--json"), 0).unchanged())
        .isOne();
    vault.delete("pki/issuer/root");

    vault.recover(before, "pki/issuer/root").assertExitCode(0);

    vault.write("pki/issue/web", "{'common_name':'web'}");
  }
}
