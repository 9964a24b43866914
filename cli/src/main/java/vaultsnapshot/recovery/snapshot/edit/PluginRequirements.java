package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/**
 * Reports what the user must do so that the target cluster can run a plugin.
 *
 * @param edits the changes to the snapshot. They must already include those to its plugin catalog,
 *     because a pin or registration that isn't restored doesn't count
 */
record PluginRequirements(
    UnsealedSnapshot snapshot,
    Plugin.Catalog targetCatalog,
    EntryEdits edits,
    RewriteReport report) {

  /** The path is that of the mount or database connection. The report appends it to a message. */
  void reportFor(Plugin usedPlugin, String path) throws IOException {
    Plugin plugin = withPinnedVersion(usedPlugin);
    Optional<String> binaryName =
        snapshot
            .readCoreJson(plugin.registrationKey())
            .flatMap(entry -> Json.escapedText(entry, "command"));

    if (targetCatalog.has(plugin)) {
      // A plugin without a binary is built in, and needs nothing.
      if (binaryName.isPresent()) {
        report.addPrerequisite(
            "Each node needs the binary of the registered plugin %s, used by"
                .formatted(plugin.displayName()),
            path);
      }
      return;
    }
    boolean isRegistrationRestored =
        binaryName.isPresent() && !edits.isDeletedOrReplaced(plugin.registrationKey());
    if (isRegistrationRestored) {
      report.addManualStep(
          "Install the plugin %s on each node with the file name %s. It is used by"
              .formatted(plugin.displayName(), binaryName.get()),
          path);
    } else {
      report.addManualStep(
          "Install the plugin %s on each node and register it. It is used by"
              .formatted(plugin.displayName()),
          path);
    }
  }

  /** Vault can pin a plugin to one version, which overrides the version that a mount names. */
  private Plugin withPinnedVersion(Plugin plugin) throws IOException {
    String pinKey = Plugin.PIN_PREFIX + plugin.catalogPath();
    if (edits.isDeletedOrReplaced(pinKey)) {
      return plugin;
    }
    return snapshot
        .readCoreJson(pinKey)
        .flatMap(entry -> Json.text(entry, "version"))
        .map(version -> new Plugin(plugin.catalogPath(), version))
        .orElse(plugin);
  }
}
