package vaultsnapshot.recovery.snapshot.edit;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;

/**
 * The plugin of a secrets engine, auth method or database connection.
 *
 * @param catalogPath the plugin's path in the catalog, such as {@code auth/ldap}
 * @param version empty if the plugin is built in, or was registered without a version
 */
public record Plugin(String catalogPath, String version) {
  /** These catalog keys hold pinned versions, which {@link PluginRequirements} applies. */
  static final String PIN_PREFIX = SnapshotRewriter.PLUGIN_CATALOG_PREFIX + "pinned/";

  private static final Pattern REGISTRATION_KEY =
      Pattern.compile(SnapshotRewriter.PLUGIN_CATALOG_PREFIX + "(.+?)(?:/(v\\d[^/]*))?");

  public Plugin {
    // Treat a "builtin" version as no version, because it changes with each server upgrade.
    version = version.contains("builtin") ? "" : version;
  }

  public static Plugin of(Mount mount) {
    return new Plugin(
        mount.pluginCatalogPath(), Json.text(mount.json(), "plugin_version").orElse(""));
  }

  /** Needs no decryption, because the plugins' names and versions are part of the storage keys. */
  public static List<Plugin> registeredIn(SnapshotOrigin snapshot) {
    return registeredIn(snapshot.coreStorageKeys());
  }

  static List<Plugin> registeredIn(Set<String> coreKeys) {
    return coreKeys.stream()
        .filter(key -> !key.startsWith(PIN_PREFIX))
        .sorted()
        .map(REGISTRATION_KEY::matcher)
        .filter(Matcher::matches)
        .map(key -> new Plugin(key.group(1), Objects.requireNonNullElse(key.group(2), "")))
        .toList();
  }

  String registrationKey() {
    return SnapshotRewriter.PLUGIN_CATALOG_PREFIX
        + catalogPath
        + (version.isEmpty() ? "" : "/" + version);
  }

  public String displayName() {
    return TerminalText.escapeLine((catalogPath.replaceFirst(".*?/", "") + " " + version).strip());
  }

  @FunctionalInterface
  public interface Catalog {
    /** Returns a plugin's versions. An empty string stands for a built-in or unversioned one. */
    Set<String> versions(String catalogPath);

    default boolean has(Plugin plugin) {
      return versions(plugin.catalogPath()).contains(plugin.version());
    }
  }
}
