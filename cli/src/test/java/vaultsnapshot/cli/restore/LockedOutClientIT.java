package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** A client keeps logging in with a secret ID that a restore has removed. */
@Tag("both-products-weekly")
final class LockedOutClientIT {
  private static final int LOCKOUT_THRESHOLD = 5;

  @AutoClose private final OperatedCluster vault = new OperatedCluster(LocalCluster.start(1));

  @Test
  void printedCommandsLiftTheLockout(@TempDir Path folder) throws Exception {
    Operator operator = new Operator(vault.cluster(), folder);
    String accessor = vault.enable("auth/approle", "approle");
    vault.write("auth/approle/role/web", "{'token_ttl':'1h'}");
    String roleId = vault.read("auth/approle/role/web/role-id", "role_id");
    vault.write("auth/approle/role/unaffected", "{'token_ttl':'1h'}");
    vault.write("auth/approle/role/unaffected/secret-id", "{}");
    String snapshot = vault.snapshot();
    String[] dryRun = {"restore", snapshot, "--decrypt", "--dry-run"};
    assertThat(operator.script(operator.keys(), dryRun)).doesNotContain("AppRoles");
    JsonObject removed = newCredentials(roleId);
    assertThat(operator.script(operator.keys(), dryRun))
        .containsPattern("\nAppRoles .*Stop those clients.*\n +auth/approle/role/web\n")
        .doesNotContain("role/unaffected");

    String steps =
        operator.script(
            operator.keys(),
            "restore",
            snapshot,
            "--decrypt",
            "--no-backup",
            "--confirm",
            Operator.HOST);
    for (int i = 0; i < LOCKOUT_THRESHOLD; i++) {
      assertThat(logsIn(removed)).isFalse();
    }
    JsonObject issued = newCredentials(roleId);
    assertThat(logsIn(issued)).as("with the new secret ID").isFalse();

    assertThat(steps)
        .containsSubsequence(
            ". Stop the clients", "sys/locked-users", ". Issue new secret IDs", ". Restart");
    List<String> commands = steps.lines().filter(line -> line.contains("locked-users")).toList();
    assertThat(operator.type(commands.getFirst(), false)).contains(accessor, roleId);
    operator.type(
        commands.getLast().replace("MOUNT_ACCESSOR", accessor).replace("ROLE_ID", roleId), false);
    assertThat(logsIn(issued)).isTrue();
  }

  private JsonObject newCredentials(String roleId) {
    JsonObject issued = vault.write("auth/approle/role/web/secret-id", "{}");
    return Json.of("role_id", roleId, "secret_id", issued.get("secret_id"));
  }

  private boolean logsIn(JsonObject credentials) {
    return vault
        .admin()
        .withToken("")
        .call("POST", "auth/approle/login", Optional.of(credentials))
        .isSuccess();
  }
}
