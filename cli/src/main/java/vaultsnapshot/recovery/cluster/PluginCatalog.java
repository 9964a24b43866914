package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonObject;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.vault.CliOperations;
import vaultsnapshot.vault.StatusApi;

/** The plugins of a cluster, built in or registered. */
public final class PluginCatalog implements Plugin.Catalog {
  public static final String READ_CATALOG_POLICY =
      "path \"sys/plugins/catalog\" { capabilities = [\"read\"] }";

  /** The response of {@code sys/plugins/catalog}; empty if the token may not read it. */
  private final Optional<JsonObject> catalog;

  public PluginCatalog(VaultSession cluster) throws VaultException, InterruptedException {
    catalog = new StatusApi(cluster).readUnlessRefused(CliOperations.PLUGINS);
  }

  public boolean isReadable() {
    return catalog.isPresent();
  }

  /** If the catalog is unreadable, assumes that the cluster has the plugin. */
  @Override
  public boolean has(Plugin plugin) {
    return catalog.isEmpty() || versions(plugin.catalogPath()).contains(plugin.version());
  }

  /** The name is TYPE/NAME. "" means unversioned, and is assumed if the catalog is unreadable. */
  @Override
  public Set<String> versions(String name) {
    if (catalog.isEmpty()) {
      // Returning no version would make a restore leave out the data of the plugin's mounts.
      return Set.of("");
    }
    // Vault 1.12 added plugin versions. A versioned plugin appears only in the "detailed" list.
    if (catalog.get().has("detailed")) {
      return Json.objects(catalog.get(), "detailed").stream()
          .map(PluginCatalog::pluginOf)
          .filter(plugin -> plugin.catalogPath().equals(name))
          .map(Plugin::version)
          .collect(Collectors.toSet());
    }
    String[] kindAndName = name.split("/", 2);
    return Json.textList(catalog.get(), kindAndName[0]).contains(kindAndName[1])
        ? Set.of("")
        : Set.of();
  }

  /** Reads an entry of the catalog's "detailed" list. */
  public static Plugin pluginOf(JsonObject entry) {
    return new Plugin(
        Json.text(entry, "type").orElse("") + "/" + Json.text(entry, "name").orElse(""),
        Json.text(entry, "version").orElse(""));
  }
}
