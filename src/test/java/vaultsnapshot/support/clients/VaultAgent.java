package vaultsnapshot.support.clients;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.servers.LocalProcess;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** The product's agent with its defaults. It logs in with an AppRole, and renders one template. */
public final class VaultAgent implements AutoCloseable {
  private final WorkFolder folder = WorkFolder.temporary("agent");
  private final Path rendered = folder.resolve("rendered");
  private final LocalProcess process;

  public VaultAgent(LocalCluster cluster, BaoSetup.AppRole role, String template) {
    JsonObject files =
        Json.of(
            "role_id_file_path", folder.write("role-id", role.roleId()).toString(),
            "secret_id_file_path", folder.write("secret-id", role.secretId()).toString());
    JsonObject configuration =
        Json.of(
            "vault",
            Json.of(
                "address", cluster.leader().address().toString(),
                "ca_cert", cluster.ca().writePem(folder.resolve("ca.pem")).toString()),
            "auto_auth",
            Json.of("method", List.of(Json.of("type", "approle", "config", files))),
            "template",
            List.of(Json.of("contents", template, "destination", rendered.toString())));
    Path file = folder.write("agent.json", configuration.toString());
    List<String> command =
        List.of(Product.chosen().program().toString(), "agent", "-config=" + file);
    process = LocalProcess.start("agent", folder, command, Map.of());
  }

  /** Waits until the rendered file has this text. Fails if the agent has ended. */
  public void awaitRendered(String text) {
    process.awaitReady(() -> Files.exists(rendered) && read().equals(text));
  }

  public String log() {
    return process.log();
  }

  private String read() {
    return Unchecked.get(() -> Files.readString(rendered));
  }

  @Override
  public void close() {
    folder.close();
  }
}
