package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.DynamicUsers;
import vaultsnapshot.support.servers.vault.Product;

/** With a wrong password, Vault can't delete a database's users, and so can't finish disabling. */
@Tag("both-products")
@Tag("vault")
final class HalfDisabledEngineIT {
  private static final String NAMESPACE = Product.chosen() == Product.OPENBAO ? "team/child/" : "";

  @AutoClose private static PostgresServer database;
  @AutoClose private static OperatedCluster vault;

  private static String before;
  private static String halfDisabled;

  @BeforeAll
  static void failToDisable() {
    database = PostgresServer.start();
    vault = new OperatedCluster(1);
    if (!NAMESPACE.isEmpty()) {
      vault.write("sys/namespaces/team", "{}");
      vault.write("team/sys/namespaces/child", "{}");
    }
    DynamicUsers.enable(vault.admin(), database, NAMESPACE);
    vault.read(NAMESPACE + DynamicUsers.PATH);
    before = vault.snapshot();

    database.query("ALTER ROLE " + PostgresServer.ADMINISTRATOR + " PASSWORD 'changed'");
    BaoApi admin = vault.admin();
    admin.call("POST", NAMESPACE + "database/reset/db", Optional.empty());
    assertThat(
            admin.call("DELETE", NAMESPACE + "sys/mounts/database", Optional.empty()).isSuccess())
        .isFalse();
    halfDisabled = vault.snapshot();
  }

  @Test
  void snapshotOfThatStateIsRefused() {
    assertThat(recover(halfDisabled, "database/roles/").assertExitCode(ExitCode.FAILED).output())
        .contains("database/ was being disabled or moved");
  }

  @Test
  void engineComesBackAndWorksWithTheCurrentPassword() {
    assertThat(recover(before, "--whole", "database/").assertExitCode(ExitCode.FAILED).output())
        .containsPattern("vault write (-namespace=team/child )?database/config/db password=-");

    vault.write(NAMESPACE + "database/config/db", "{'password':'changed'}");
    vault.read(NAMESPACE + DynamicUsers.PATH);
  }

  private static Result recover(String snapshot, String... arguments) {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_NAMESPACE", NAMESPACE);
    return vault.recover(new TestCommandLine(variables), snapshot, arguments);
  }
}
