package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultVariables;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.recovery.cluster.MountCheck;
import vaultsnapshot.recovery.snapshot.edit.ChangedMounts;
import vaultsnapshot.support.everything.IdlePlugin;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Product;

/** The restored data needs a plugin or an audit collector that isn't there. */
final class OutsideNeedsIT {
  private static final String VERSION = "v1.0.0";

  @TempDir private Path folder;

  @Test
  @Tag("both-products")
  void pluginsAreNamedBeforeAndAskedAfter() throws Exception {
    String plugins = IdlePlugin.install(folder);
    try (LocalCluster cluster =
        LocalCluster.start(1, node -> node.addProperty("plugin_directory", plugins))) {
      BaoApi admin = cluster.admin();
      IdlePlugin.register(admin, "secret", VERSION);
      new BaoSetup(admin).kv("acme").write("a", Map.of("a", "b"));
      admin.post("sys/auth/acme", Json.of("type", "userpass"));
      IdlePlugin.register(admin, "auth", VERSION);
      boolean hasNamespaces = Product.chosen() == Product.OPENBAO;
      if (hasNamespaces) {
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
      Result refused = run(cluster, keys(cluster), "recover", "acme/", "--snapshot", snapshot);
      assertThat(refused.err()).contains("needs the plugin 'acme v1.0.0'");

      IdlePlugin.register(admin, "secret", VERSION);
      Result recovered = run(cluster, keys(cluster), "recover", "acme/", "--snapshot", snapshot);
      assertThat(recovered.err()).contains("acme/ doesn't answer");
      assertThat(recovered.out()).doesNotContain("Recovered");
      assertThat(recovered.exitCode()).isEqualTo(ExitCode.FAILED);

      Result restored = run(cluster, List.of(), "restore", snapshot, "--no-backup");
      assertThat(restored.exitCode()).as(restored.err()).isEqualTo(ExitCode.FAILED);
      assertThat(restored.out())
          .containsSubsequence(
              "the plugin acme v1.0.0, as the file acme-plugin", "No answer acme/", " auth/acme/: ")
          .doesNotContain("Restored", "plugin auth/acme");
      assertThat(restored.out().contains(" team/acme/: ")).isEqualTo(hasNamespaces);
    }
  }

  @Test
  @Tag("vault")
  void realPluginAnswersAfterAMoveToTheOtherProductAndBack() throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins")).toRealPath();
    Path file =
        Files.copy(
            InstalledTools.plugin(), plugins.resolve("notes"), StandardCopyOption.COPY_ATTRIBUTES);
    String hash = HexFormat.of().formatHex(Sha256.newDigest().digest(Files.readAllBytes(file)));
    Consumer<JsonObject> withPlugins =
        node -> node.addProperty("plugin_directory", plugins.toString());
    try (LocalCluster vault = LocalCluster.start(Product.VAULT, 1, withPlugins);
        LocalCluster openBao = LocalCluster.start(Product.OPENBAO, 1, withPlugins)) {
      for (LocalCluster cluster : List.of(vault, openBao)) {
        cluster
            .admin()
            .post(
                "sys/plugins/catalog/secret/notes",
                Json.of("command", "notes", "sha256", hash, "version", VERSION));
      }
      vault
          .admin()
          .post(
              "sys/mounts/notes",
              Json.of("type", "notes", "config", Json.of("plugin_version", VERSION)));
      for (List<LocalCluster> move : List.of(List.of(vault, openBao), List.of(openBao, vault))) {
        LocalCluster from = move.getFirst();
        LocalCluster to = move.getLast();
        JsonObject note = Json.of("text", from.vaultAddress());
        from.admin().post("notes/a", note);
        String snapshot =
            from.admin().snapshot(Files.createTempFile(folder, "moved", ".snap")).toString();

        Result moved =
            run(
                to,
                Stream.concat(keys(from).stream(), keys(to).stream()).toList(),
                "restore",
                snapshot,
                "--move",
                "--no-backup");

        assertThat(moved.exitCode()).as(moved.out() + moved.err()).isZero();
        assertThat(moved.out()).contains("the plugin notes v1.0.0").doesNotContain("To do");
        assertThat(to.admin().get("notes/a").data()).isEqualTo(note);
      }

      String snapshot = vault.admin().snapshot(folder.resolve("before.snap")).toString();
      JsonObject note = vault.admin().get("notes/a").data();
      vault.admin().post("notes/a", Json.of("text", "wrong"));
      Result recovered =
          run(vault, keys(vault), "recover", "notes/a", "--overwrite", "--snapshot", snapshot);
      assertThat(recovered.exitCode()).as(recovered.err()).isZero();
      assertThat(vault.admin().get("notes/a").data()).isEqualTo(note);
    }
  }

  /** In OpenBao, only the configuration file adds audit devices, and a move leaves those out. */
  @Test
  @Tag("vault")
  void auditCollectorIsNamedBeforeAndAfter() throws Exception {
    try (LocalCluster original = LocalCluster.start(Product.VAULT, 1);
        LocalCluster target = LocalCluster.start(Product.VAULT, 1)) {
      String address;
      String snapshot;
      try (ServerSocket collector = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
        address = "127.0.0.1:" + collector.getLocalPort();
        original
            .admin()
            .post(
                "sys/audit/socket",
                Json.of("type", "socket", "options", Json.of("address", address)));
        snapshot = original.admin().snapshot(folder.resolve("original.snap")).toString();
        assertThat(run(original, List.of(), "restore", snapshot, "--dry-run").out())
            .contains("sys/audit/socket/ (" + address + ")");
      }
      List<String> keys = Stream.concat(keys(original).stream(), keys(target).stream()).toList();

      Result moved = run(target, keys, "restore", snapshot, "--move", "--no-backup");

      assertThat(moved.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(moved.out()).contains("sys/audit/socket/ (" + address + ")");
      assertThat(moved.err()).contains("is active, but refuses", "collector");
    }
  }

  @Test
  void rateLimitOnlyDelaysTheAnswer() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1);
        VaultClient client =
            new VaultClient(
                VaultVariables.settings(new Environment(variables(cluster), new Problems())),
                Instant.now().plus(Duration.ofMinutes(5)))) {
      BaoApi admin = cluster.admin();
      admin.post("sys/mounts/slow", Json.of("type", "kv"));
      admin.post(
          "sys/quotas/rate-limit/slow", Json.of("path", "slow/", "rate", 1, "interval", "2s"));
      VaultSession session =
          new VaultSession(
              client,
              client.findActiveNode(List.of(URI.create(cluster.vaultAddress()))),
              VaultToken.given(new Secret(cluster.keys().rootToken())));

      for (int i = 0; i < 2; i++) {
        assertThat(MountCheck.ofAll(session, false)).isEqualTo(new MountCheck(Map.of(), List.of()));
      }
    }
  }

  @Test
  void recoverWaitsForTheClustersOwnRateLimit() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      BaoApi admin = cluster.admin();
      admin.post("sys/mounts/slow", Json.of("type", "kv"));
      admin.post("sys/auth/userpass", Json.of("type", "userpass"));
      List<String> lost =
          Stream.concat(
                  IntStream.range(0, 8).mapToObj(i -> "slow/" + i),
                  Stream.of("auth/userpass/users/ann"))
              .toList();
      lost.forEach(path -> admin.post(path, Json.of("password", "secret")));
      String snapshot = admin.snapshot(folder.resolve("slow.snap")).toString();
      lost.forEach(admin::delete);
      admin.post("sys/quotas/rate-limit/all", Json.of("rate", 8));
      List<String> answers = new ArrayList<>(keys(cluster));
      answers.add("yes");

      Result result =
          run(cluster, answers, "recover", "slow/", lost.getLast(), "--snapshot", snapshot);

      assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
      assertThat(result.out())
          .contains("Recovered auth/userpass/users/ann.", "Recovered the other 8 entries.");
      assertThat(result.err()).containsOnlyOnce("A rate limit quota of the cluster slows");
    }
  }

  private Map<String, String> variables(LocalCluster cluster) {
    return Map.of(
        "VAULT_ADDR", cluster.vaultAddress(),
        "VAULT_CACERT", cluster.ca().writePem(folder.resolve("ca.pem")).toString(),
        "VAULT_TOKEN", cluster.keys().rootToken());
  }

  private static List<String> keys(LocalCluster cluster) {
    return cluster.keys().unsealKeys().subList(0, cluster.keys().threshold());
  }

  private Result run(LocalCluster cluster, List<String> keys, String... arguments) {
    return new CommandLineProcess(folder, variables(cluster))
        .answer(
            keys,
            Stream.concat(Stream.of(arguments), Stream.of("--confirm", "127.0.0.1"))
                .toArray(String[]::new));
  }
}
