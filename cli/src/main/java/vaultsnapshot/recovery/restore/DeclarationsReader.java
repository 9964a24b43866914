package vaultsnapshot.recovery.restore;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.ConfigFileDeclarations;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.vault.DataApi;

/**
 * Finds the audit devices and plugins that a running cluster's configuration file declares ({@link
 * ConfigFileDeclarations}), even without the cluster's unseal keys.
 */
final class DeclarationsReader {
  private DeclarationsReader() {}

  /** Returns nothing if there is no fresh snapshot, and the API denies the token. */
  static Optional<ConfigFileDeclarations> read(
      DataApi api, TargetCluster target, Optional<OpenSnapshot> freshSnapshot)
      throws IOException, InterruptedException {
    if (!target.isOpenBao()) {
      return Optional.of(ConfigFileDeclarations.NONE);
    }
    if (freshSnapshot.isPresent()) {
      return Optional.of(ConfigFileDeclarations.readFrom(freshSnapshot.get()));
    }
    return Task.runOrEmptyOnPermanentFailure(
        () -> new ConfigFileDeclarations(readDeclaredAuditDevices(api), readDeclaredPlugins(api)));
  }

  /** The configuration shows which devices are declared, but only sys/audit has their options. */
  private static List<JsonObject> readDeclaredAuditDevices(DataApi api)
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

  private static List<Plugin> readDeclaredPlugins(DataApi api)
      throws IOException, InterruptedException {
    List<Plugin> declared = new ArrayList<>();
    JsonObject catalog = api.read("sys/plugins/catalog").orElse(Json.of());
    for (JsonObject entry : Json.objects(catalog, "detailed")) {
      Plugin plugin =
          new Plugin(
              Json.text(entry, "type").orElse("") + "/" + Json.text(entry, "name").orElse(""),
              Json.text(entry, "version").orElse(""));
      if (!Json.flag(entry, "builtin").orElse(false)
          && api.read("sys/plugins/catalog/" + plugin.name(), plugin.version())
              .filter(ConfigFileDeclarations::isDeclared)
              .isPresent()) {
        declared.add(plugin);
      }
    }
    return declared;
  }
}
