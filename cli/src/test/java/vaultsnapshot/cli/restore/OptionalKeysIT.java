package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.restore.Operator.HOST;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.snapshots.ForgedSnapshot;

/** A plain restore needs neither the unseal keys nor a root token for its checks. */
final class OptionalKeysIT {
  @TempDir private static Path folder;
  @AutoClose private static LocalCluster cluster;
  private static Operator operator;
  private static String snapshot;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(1);
    operator = new Operator(cluster, folder);
    new BaoSetup(cluster.admin()).kv("app");
    snapshot = operator.snapshot("old.snap");
  }

  @Test
  void enterSkipsTheKeys() throws Exception {
    assertThat(operator.type("vault-snapshot restore --dry-run " + snapshot, false))
        .containsSubsequence(
            "press Enter",
            "Unchecked",
            "You skipped entering the keys, so the plan can't list",
            "dry run");
  }

  @Test
  void confirmedRestoreAsksForNoKeys() throws Exception {
    assertThat(operator.type("vault-snapshot restore --confirm " + HOST + " " + snapshot, false))
        .containsSubsequence(
            "Unchecked",
            "Add --decrypt",
            "Restored.",
            ". Revoke any tokens",
            "Restart Vault's clients")
        .doesNotContain("hidden", "Warning");
  }

  @Test
  void decryptOptionNeedsTheKeys() {
    TestCommandLine withoutKeys = new TestCommandLine(operator.variables());
    assertThat(withoutKeys.run(List.of(), "restore", snapshot, "--decrypt", "--confirm", HOST))
        .isEqualTo(ExitCode.FAILED);
    assertThat(withoutKeys.out()).doesNotContain("Restoring");
  }

  @Test
  void optionalKeysStillRevealAChangedArchive() throws Exception {
    ForgedSnapshot forged = new ForgedSnapshot(Path.of(snapshot));
    forged.records().remove("sys/policy/default");
    String file = forged.writeTo(folder.resolve("forged.snap")).toString();
    TestCommandLine cli = TestCommandLine.onTerminal(operator.variables());

    assertThat(cli.run(operator.keys(), "restore", file, "--dry-run"))
        .isEqualTo(ExitCode.PROBLEM_FOUND);
    assertThat(cli.err()).contains("was changed after the cluster wrote it");
  }

  @Test
  void missingSpaceOnlySkipsTheComparison() {
    Map<String, String> variables = operator.variables();
    variables.put("TMPDIR", folder.resolve("missing").toString());
    TestCommandLine withoutSpace = new TestCommandLine(variables);
    assertThat(withoutSpace.run(operator.keys(), "restore", snapshot, "--decrypt", "--dry-run"))
        .isZero();
    assertThat(withoutSpace.out()).containsSubsequence("Unchecked", "Set TMPDIR");
  }

  @Test
  void checksAfterTheRestoreNeedNoScanCapability() {
    BaoApi admin = cluster.admin();
    admin.post("sys/namespaces/team");
    new BaoSetup(admin).policy("app", BaoSetup.ADMIN_HCL);
    JsonObject login = admin.post("auth/token/create", Json.of("policies", List.of("app"))).auth();
    Map<String, String> variables = operator.variables();
    variables.put("VAULT_TOKEN", login.get("client_token").getAsString());
    String withNamespace = operator.snapshot("namespace.snap");
    TestCommandLine command = new TestCommandLine(variables);

    assertThat(command.run(List.of(), "restore", withNamespace, "--no-backup", "--confirm", HOST))
        .as(command::err)
        .isZero();

    assertThat(command.out()).contains("Restored.").doesNotContain("your token can't");
  }
}
