package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.edit.ChangedMounts;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.everything.IdlePlugin;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** The data needs a plugin that isn't registered, or that doesn't start. */
@Tag("both-products")
final class MissingPluginIT {
  private static final String VERSION = "v1.0.0";

  private static Result unregistered;
  private static Result recovered;
  private static Result restored;

  @BeforeAll
  static void loseTheEngine(@TempDir Path folder) throws Exception {
    String plugins = IdlePlugin.install(folder);
    try (LocalCluster cluster =
        LocalCluster.builder()
            .configure(node -> node.addProperty("plugin_directory", plugins))
            .start()) {
      BaoApi admin = cluster.admin();
      IdlePlugin.register(admin, "secret", VERSION);
      new BaoSetup(admin).kv("acme").write("a", Map.of("a", "b"));
      admin.post("sys/auth/acme", Json.of("type", "userpass"));
      IdlePlugin.register(admin, "auth", VERSION);

      if (hasNamespaces()) {
        admin.post("sys/namespaces/team");
        admin.post("team/sys/mounts/acme", Json.of("type", "kv"));
      } else {
        admin.post("sys/plugins/pins/auth/acme", Json.of("version", VERSION));
      }
      String snapshot =
          ChangedMounts.withPlugin(
                  admin.snapshot(folder.resolve("older.snap")), cluster, "acme", VERSION)
              .toString();
      admin.delete("sys/mounts/acme");

      IdlePlugin.register(admin, "secret", "v2.0.0");
      admin.delete("sys/plugins/catalog/secret/acme?version=" + VERSION);
      Operator operator = new Operator(cluster, folder);
      unregistered =
          operator.confirmed(operator.keys(), "recover", "acme/", "--snapshot", snapshot);
      IdlePlugin.register(admin, "secret", VERSION);
      recovered = operator.confirmed(operator.keys(), "recover", "acme/", "--snapshot", snapshot);
      restored = operator.confirmed(List.of(), "restore", snapshot, "--no-backup");
    }
  }

  @Test
  void recoverRefusesAnEngineWithoutItsPlugin() {
    assertThat(unregistered.err()).contains("needs the plugin 'acme v1.0.0'");
  }

  @Test
  void recoveredEngineThatDoesNotAnswerIsNoSuccess() {
    assertThat(recovered.err()).contains("acme/ doesn't respond");
    assertThat(recovered.out()).doesNotContain("Recovered");
    assertThat(recovered.exitCode()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void restoreNamesPluginsBeforeAndAsksThemAfter() {
    restored.assertExitCode(ExitCode.FAILED);
    assertThat(restored.out())
        .as(restored.err())
        .containsSubsequence(
            "the plugin acme v1.0.0, as the file acme-plugin", "Failing   acme/", " auth/acme/: ")
        .containsOnlyOnce("Each node needs the plugin acme")
        .doesNotContain("Restored", "plugin auth/acme");
    assertThat(restored.out().contains(" team/acme/: ")).isEqualTo(hasNamespaces());
  }

  private static boolean hasNamespaces() {
    return Product.chosen() == Product.OPENBAO;
  }
}
