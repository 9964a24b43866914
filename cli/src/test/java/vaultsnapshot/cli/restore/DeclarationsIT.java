package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.restore.Operator.HOST;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.everything.IdlePlugin;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.ExtraMember;

/** OpenBao's configuration file has changed since the snapshot. */
final class DeclarationsIT {
  private static final Map<String, String> OLD = Map.of("password", "old");

  @TempDir private Path folder;

  /** What the nodes' files have besides the usual settings. */
  private final JsonObject declared = Json.of("unsafe_allow_api_audit_creation", true);

  @Test
  void onlyContradictingRecordsChange() throws IOException {
    String plugins = IdlePlugin.install(folder);
    declared.addProperty("plugin_directory", plugins);
    declare(device("changed", "old.log"), device("same", "same.log"));
    try (LocalCluster cluster = start()) {
      Operator operator = new Operator(cluster, folder);
      BaoApi admin = cluster.admin();
      for (String path : List.of("moved", "above", "api")) {
        admin.post("sys/audit/" + path, device(path, path + ".log"));
      }
      IdlePlugin.register(admin, "secret", "v1.0.0");
      new BaoSetup(admin).kv("app").write("db", OLD);
      String hash = auditHash(admin);
      String snapshot = operator.snapshot("old.snap");

      List.of("moved", "above").forEach(path -> admin.delete("sys/audit/" + path));
      admin.delete("sys/plugins/catalog/secret/acme?version=v1.0.0");
      declare();
      cluster.restartWithNewConfig();
      declare(
          device("changed", "new.log"),
          device("same", "same.log"),
          device("moved", "moved.log"),
          device("above/below", "below.log"));
      declarePlugin(plugins);
      cluster.restartWithNewConfig();
      String attacker = admin.post("auth/token/create").token();

      assertThat(operator.confirmed(List.of(), "restore", snapshot, "--dry-run").out())
          .containsSubsequence(
              "no node will become active",
              "audit \"file\" \"changed\"",
              "plugin \"secret\" \"acme\"");
      String output =
          operator.script(
              operator.keys(), "restore", snapshot, "--decrypt", "--no-backup", "--confirm", HOST);

      assertThat(output)
          .contains(
              "configuration file: sys/audit/above/, sys/audit/changed/, sys/audit/moved/\n",
              "already declares: acme v1.0.0")
          .doesNotContain(
              "no node will become active", "keeps its current seal", "own root tokens");
      cluster.restartWithNewConfig();
      assertThat(new KvStore(admin, "app").read("db")).hasValue(OLD);
      assertThat(admin.get("sys/audit").data().keySet())
          .containsExactlyInAnyOrder("changed/", "same/", "moved/", "above/below/", "api/");
      assertThat(auditHash(admin)).as("the salt of a device that fits").isEqualTo(hash);
      assertThat(admin.withToken(attacker).statusOf("auth/token/lookup-self")).hasValue(403);
    }
  }

  @Test
  void keylessScriptStopsOnlyIfTheAuditDevicesHaveChanged() {
    declare(device("main", "old.log"));
    try (LocalCluster cluster = start()) {
      Operator operator = new Operator(cluster, folder);
      String snapshot = operator.snapshot("old.snap");
      cluster.admin().post("sys/rotate");
      cluster.restart();
      operator.confirmed(List.of(), "restore", snapshot, "--dry-run").assertExitCode(0);
      declare();
      cluster.restartWithNewConfig();
      // Without a declared device, nothing can conflict.
      operator.confirmed(List.of(), "restore", snapshot, "--dry-run").assertExitCode(0);
      declare(device("main", "new.log"));
      cluster.restartWithNewConfig();

      String refusal =
          operator
              .confirmed(List.of(), "restore", snapshot, "--no-backup")
              .assertExitCode(ExitCode.FAILED)
              .err();

      assertThat(refusal).contains("audit devices have changed", "The cluster was not changed");
      String command = refusal.replaceFirst("(?s).*vault-snapshot (restore [^\n]*).*", "$1");
      operator.script(operator.keys(), command.split(" "));
      assertThat(cluster.admin().get("sys/audit").data().toString()).contains("new.log");
    }
  }

  /** The command knows the new cluster's devices only from its API. */
  @Test
  void newClusterKeepsItsDevices() {
    declare(device("main", "old.log"));
    try (LocalCluster lost = start()) {
      new BaoSetup(lost.admin()).kv("app").write("db", OLD);
      Operator former = new Operator(lost, folder);
      String snapshot = former.snapshot("old.snap");
      declare(device("main", "new.log"));
      try (LocalCluster rebuilt = start()) {
        String output =
            new Operator(rebuilt, folder)
                .script(
                    former.keys(),
                    "restore",
                    snapshot,
                    "--new-cluster",
                    "--decrypt",
                    "--confirm",
                    HOST);

        assertThat(output).contains("configuration file: sys/audit/main/");
        LocalNode node = rebuilt.nodes().getFirst();
        node.kill();
        node.start();
        node.unseal(lost.keys());
        BaoApi admin = rebuilt.leader().api().withToken(lost.keys().rootToken());
        assertThat(new KvStore(admin, "app").read("db")).hasValue(OLD);
      }
    }
  }

  @Test
  void contradictingSnapshotWithUnknownContentIsNotSent() throws IOException {
    declare(device("main", "old.log"));
    try (LocalCluster cluster = start()) {
      Operator operator = new Operator(cluster, folder);
      Path snapshot = Path.of(operator.snapshot("old.snap"));
      Files.write(snapshot, ExtraMember.addTo(Files.readAllBytes(snapshot)));
      declare();
      cluster.restartWithNewConfig();
      declare(device("main", "new.log"));
      cluster.restartWithNewConfig();

      TestCommandLine cli = new TestCommandLine(operator.variables());
      int exitCode =
          cli.run(operator.keys(), "restore", snapshot.toString(), "--decrypt", "--dry-run");
      assertThat(exitCode).isEqualTo(ExitCode.FAILED);
      assertThat(cli.err()).contains("doesn't recognize: member extra.bin");
    }
  }

  /** Follows docs/outage/no-active-node.md. */
  @Test
  void withoutKeysTheMessageLeadsBack() {
    try (LocalCluster cluster = start()) {
      Operator operator = new Operator(cluster, folder);
      BaoApi admin = cluster.admin();
      admin.post("sys/audit/main", device("main", "api.log"));
      new BaoSetup(admin).kv("app").write("db", OLD);
      String snapshot = operator.snapshot("old.snap");
      admin.delete("sys/audit/main");
      declared.remove("unsafe_allow_api_audit_creation");
      declare(device("main", "file.log"));
      cluster.restartWithNewConfig();

      TestCommandLine cli = TestCommandLine.onTerminal(operator.variables());
      int exitCode = cli.run(List.of("", HOST), "restore", snapshot, "--no-backup");

      assertThat(exitCode).isEqualTo(ExitCode.FAILED);
      assertThat(cli.err()).contains("audit \"file\" \"main\"", "docs/outage/no-active-node.md");
      declare();
      cluster.restartWithNewConfig();
      admin.delete("sys/audit/main");
      declare(device("main", "file.log"));
      cluster.restartWithNewConfig();
      assertThat(new KvStore(admin, "app").read("db")).hasValue(OLD);
    }
  }

  private LocalCluster start() {
    return LocalCluster.builder()
        .product(Product.OPENBAO)
        .configure(node -> node.asMap().putAll(declared.deepCopy().asMap()))
        .start();
  }

  private JsonObject device(String path, String file) {
    return Json.of(
        "type",
        "file",
        "path",
        path,
        "options",
        Json.of("file_path", folder.resolve(file).toString()));
  }

  private void declare(JsonObject... devices) {
    declared.remove("audit");
    if (devices.length > 0) {
      declared.asMap().putAll(Json.of("audit", List.of(devices)).asMap());
    }
  }

  private void declarePlugin(String directory) throws IOException {
    JsonObject plugin =
        Json.of(
            "type", "secret",
            "name", "acme",
            "command", "acme-plugin",
            "version", "v1.0.0",
            "sha256sum", Sha256.hex(Files.readAllBytes(Path.of(directory, "acme-plugin"))));
    declared.asMap().putAll(Json.of("plugin", List.of(plugin)).asMap());
  }

  private static String auditHash(BaoApi admin) {
    return admin.post("sys/audit-hash/same", Json.of("input", "a")).text("hash");
  }
}
