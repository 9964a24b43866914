package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** Both products run the same external plugin, and Vault has an engine with it. */
@Tag("vault")
final class RealPluginIT {
  private static final String VERSION = "v1.0.0";

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster vault;
  @AutoClose private static LocalCluster openBao;

  @BeforeAll
  static void start() throws IOException {
    Path plugins = Files.createDirectory(folder.resolve("plugins")).toRealPath();
    Path file =
        Files.copy(
            InstalledTools.plugin(), plugins.resolve("notes"), StandardCopyOption.COPY_ATTRIBUTES);
    String hash = HexFormat.of().formatHex(Sha256.newDigest().digest(Files.readAllBytes(file)));
    Consumer<JsonObject> withPlugins =
        node -> node.addProperty("plugin_directory", plugins.toString());
    vault = LocalCluster.builder().product(Product.VAULT).configure(withPlugins).start();
    openBao = LocalCluster.builder().product(Product.OPENBAO).configure(withPlugins).start();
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
  }

  @Test
  void pluginAnswersAfterAMoveToTheOtherProductAndBack() throws IOException {
    for (List<LocalCluster> move : List.of(List.of(vault, openBao), List.of(openBao, vault))) {
      LocalCluster from = move.getFirst();
      LocalCluster to = move.getLast();
      JsonObject note = Json.of("text", from.vaultAddress());
      from.admin().post("notes/a", note);
      String snapshot =
          from.admin().snapshot(Files.createTempFile(folder, "moved", ".snap")).toString();

      Result moved = new Operator(to, folder).move(new Operator(from, folder), snapshot);

      moved.assertExitCode(0);
      assertThat(moved.out()).contains("plugin notes v1.0.0").doesNotContain("To do");
      assertThat(to.admin().get("notes/a").data()).isEqualTo(note);
    }
  }

  @Test
  void secretOfThePluginIsRecovered() {
    Operator operator = new Operator(vault, folder);
    JsonObject note = Json.of("text", "right");
    vault.admin().post("notes/a", note);
    String snapshot = operator.snapshot("before.snap");
    vault.admin().post("notes/a", Json.of("text", "wrong"));

    Result recovered =
        operator.confirmed(
            operator.keys(), "recover", "notes/a", "--overwrite", "--snapshot", snapshot);

    recovered.assertExitCode(0);
    assertThat(vault.admin().get("notes/a").data()).isEqualTo(note);
  }
}
