package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.contents.rewrite.ChangedMounts;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Product;

/** The restored data needs a plugin or an audit collector that isn't there. */
final class OutsideNeedsIT {
  private static final String VERSION = "v1.0.0";

  @TempDir private Path folder;

  /** The plugin's file is registered, but ends at once, as a file for another processor would. */
  @Test
  @Tag("both-products")
  void pluginsAreNamedBeforeAndAskedAfter() throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins")).toRealPath();
    Path file = Files.writeString(plugins.resolve("acme-plugin"), "#!/bin/sh\nexit 1\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    try (LocalCluster cluster =
        LocalCluster.start(1, node -> node.addProperty("plugin_directory", plugins.toString()))) {
      BaoApi admin = cluster.admin();
      register(admin, file, VERSION);
      new BaoSetup(admin).kv("acme").write("a", Map.of("a", "b"));
      String snapshot =
          ChangedMounts.withPlugin(
                  admin.snapshot(folder.resolve("older.snap")), cluster, "acme/", "acme", VERSION)
              .toString();
      admin.delete("sys/mounts/acme");

      register(admin, file, "v2.0.0");
      admin.delete("sys/plugins/catalog/secret/acme?version=" + VERSION);
      Result refused = run(cluster, keys(cluster), "recover", "acme/", "--snapshot", snapshot);
      assertThat(refused.err()).contains("needs the plugin 'acme v1.0.0'");

      register(admin, file, VERSION);
      Result recovered = run(cluster, keys(cluster), "recover", "acme/", "--snapshot", snapshot);
      assertThat(recovered.err()).contains("acme/ doesn't answer");
      assertThat(recovered.out()).doesNotContain("Recovered");
      assertThat(recovered.exitCode()).isEqualTo(ExitCode.FAILED);

      Result restored = run(cluster, List.of(), "restore", snapshot, "--no-backup");
      assertThat(restored.exitCode()).as(restored.err()).isEqualTo(ExitCode.FAILED);
      assertThat(restored.out())
          .containsSubsequence("the plugin acme v1.0.0, as the file acme-plugin", "No answer acme/")
          .doesNotContain("Restored");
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
      }
      List<String> keys = Stream.concat(keys(original).stream(), keys(target).stream()).toList();

      Result moved = run(target, keys, "restore", snapshot, "--move", "--no-backup");

      assertThat(moved.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(moved.out()).contains("sys/audit/socket/ (" + address + ")");
      assertThat(moved.err()).contains("is active, but refuses", "collector");
    }
  }

  private static void register(BaoApi admin, Path file, String version) throws IOException {
    String hash = HexFormat.of().formatHex(Sha256.newDigest().digest(Files.readAllBytes(file)));
    admin.post(
        "sys/plugins/catalog/secret/acme",
        Json.of("command", file.getFileName().toString(), "sha256", hash, "version", version));
  }

  private static List<String> keys(LocalCluster cluster) {
    return cluster.keys().unsealKeys().subList(0, cluster.keys().threshold());
  }

  private Result run(LocalCluster cluster, List<String> keys, String... arguments) {
    Map<String, String> variables =
        Map.of(
            "VAULT_ADDR", cluster.vaultAddress(),
            "VAULT_CACERT", cluster.ca().writePem(folder.resolve("ca.pem")).toString(),
            "VAULT_TOKEN", cluster.keys().rootToken());
    return new CommandLineProcess(folder, variables)
        .answer(
            keys,
            Stream.concat(Stream.of(arguments), Stream.of("--confirm", "127.0.0.1"))
                .toArray(String[]::new));
  }
}
