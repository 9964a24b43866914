package vaultsnapshot.recovery.restore;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.PluginCatalog;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.ConfigFileDeclarations;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.vault.LogicalApi;

/**
 * Finds the audit devices and plugins that a running cluster's configuration file declares, even
 * without the cluster's unseal keys. Only OpenBao can declare them there.
 */
final class DeclarationsReader {
  private DeclarationsReader() {}

  /** Uses the API if there is no fresh snapshot. The result is empty if it denies the token. */
  static Optional<ConfigFileDeclarations> read(
      LogicalApi api, TargetCluster target, Optional<UnsealedSnapshot> freshSnapshot)
      throws IOException, InterruptedException {
    if (!target.isOpenBao()) {
      return Optional.of(ConfigFileDeclarations.NONE);
    }
    if (freshSnapshot.isPresent()) {
      return Optional.of(ConfigFileDeclarations.readFrom(freshSnapshot.get()));
    }
    return IoSupplier.emptyOnPermanentFailure(
        () -> new ConfigFileDeclarations(readDeclaredAuditDevices(api), readDeclaredPlugins(api)));
  }

  /** The configuration shows which devices are declared, but only sys/audit has their options. */
  private static List<JsonObject> readDeclaredAuditDevices(LogicalApi api)
      throws IOException, InterruptedException {
    List<JsonObject> declared =
        Json.objects(api.read("sys/config/state/sanitized").orElse(Json.of()), "audits");
    if (declared.isEmpty()) {
      return declared;
    }
    JsonObject enabledDevices = api.read("sys/audit").orElse(Json.of());
    return declared.stream()
        .map(device ->
            Json.object(enabledDevices, Json.text(device, "path").orElse("")).orElse(device))
        .toList();
  }

  private static List<Plugin> readDeclaredPlugins(LogicalApi api)
      throws IOException, InterruptedException {
    List<Plugin> declared = new ArrayList<>();
    JsonObject catalog = api.read("sys/plugins/catalog").orElse(Json.of());
    for (JsonObject entry : Json.objects(catalog, "detailed")) {
      Plugin plugin = PluginCatalog.pluginOf(entry);
      if (!Json.bool(entry, "builtin").orElse(false)
          && api.readVersion("sys/plugins/catalog/" + plugin.catalogPath(), plugin.version())
              .filter(ConfigFileDeclarations::isDeclared)
              .isPresent()) {
        declared.add(plugin);
      }
    }
    return declared;
  }
}
