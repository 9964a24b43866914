package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/**
 * The audit devices and plugins that an OpenBao server's configuration file declares. They belong
 * to the server, like its seal, so a restore must not replace them.
 *
 * <p>OpenBao stores a record of each device and plugin, and compares the records with the file
 * whenever a node becomes active. It adds missing records, but the node fails to become active if a
 * record conflicts with the file.
 */
public final class ConfigFileDeclarations {
  public static final ConfigFileDeclarations NONE =
      new ConfigFileDeclarations(List.of(), List.of());

  /** The audit devices, whose options can contain passwords. */
  private final List<JsonObject> auditDevices;

  private final List<Plugin> plugins;

  /** The audit devices can be in the storage format or in the API's format. */
  public ConfigFileDeclarations(List<JsonObject> auditDevices, List<Plugin> plugins) {
    this.auditDevices = auditDevices;
    this.plugins = plugins;
  }

  /** A snapshot without its conflicting records. The archive is empty if nothing was removed. */
  public record Adaptation(Optional<RewrittenArchive> archive, RewriteReport report) {}

  /** Returns what the server's configuration file declared when the snapshot was taken. */
  public static ConfigFileDeclarations readFrom(UnsealedSnapshot snapshot) throws IOException {
    List<Plugin> plugins = new ArrayList<>();
    for (Plugin plugin : Plugin.registeredIn(snapshot.rawCoreEntries().keySet())) {
      Optional<JsonObject> registration = snapshot.readCoreJson(plugin.registrationKey());
      if (registration.isPresent() && isDeclared(registration.get())) {
        plugins.add(plugin);
      }
    }
    return new ConfigFileDeclarations(AuditDevices.declaredIn(snapshot), plugins);
  }

  /** Returns whether a plugin registration, stored or from the API, comes from the file. */
  public static boolean isDeclared(JsonObject registration) {
    return Json.bool(registration, "declarative").orElse(false);
  }

  List<JsonObject> auditDevices() {
    return auditDevices;
  }

  public boolean hasAuditDevices() {
    return !auditDevices.isEmpty();
  }

  public boolean isEmpty() {
    return auditDevices.isEmpty() && plugins.isEmpty();
  }

  /** Returns the header of each declaring block, such as {@code audit "file" "main"}. */
  public List<String> blockHeaders() {
    List<String> headers = new ArrayList<>();
    for (JsonObject device : auditDevices) {
      String name = Json.text(device, "path").orElse("").replaceFirst("/$", "");
      headers.add(blockHeader("audit", Json.text(device, "type").orElse(""), name));
    }
    for (Plugin plugin : plugins) {
      String type = plugin.catalogPath().replaceFirst("/.*", "");
      headers.add(blockHeader("plugin", type, plugin.catalogPath().replaceFirst(".*?/", "")));
    }
    return headers.stream().distinct().toList();
  }

  private static String blockHeader(String keyword, String type, String name) {
    return TerminalText.escapeLine("%s \"%s\" \"%s\"".formatted(keyword, type, name));
  }

  /**
   * Removes from a snapshot the audit devices and plugin registrations that conflict with these
   * declarations. Unlike a rewrite for another cluster, this keeps the snapshot's seal and adds no
   * root tokens.
   *
   * @param recoveryKeySource a fresh snapshot of the cluster, if it is to keep its {@link
   *     RecoveryKeys}
   */
  public Adaptation adaptSnapshot(
      UnsealedSnapshot snapshot, Optional<UnsealedSnapshot> recoveryKeySource) throws IOException {
    EntryEdits edits = new EntryEdits(snapshot);
    RewriteReport report = new RewriteReport();
    AuditDevices.removeUnrestorable(snapshot, auditDevices, edits, report);
    removeConflictingPlugins(snapshot, edits, report);
    if (recoveryKeySource.isPresent()) {
      RecoveryKeys.copyFromCluster(recoveryKeySource.get(), snapshot, edits, report);
    }
    return new Adaptation(
        edits.isEmpty()
            ? Optional.empty()
            : Optional.of(new RewrittenArchive(snapshot, /* target= */ snapshot, edits)),
        report);
  }

  /** A registration conflicts if only the source's file, or only this one, declares its plugin. */
  void removeConflictingPlugins(UnsealedSnapshot snapshot, EntryEdits edits, RewriteReport report)
      throws IOException {
    List<Plugin> sourcePlugins = readFrom(snapshot).plugins;
    for (Plugin plugin : Plugin.registeredIn(snapshot.rawCoreEntries().keySet())) {
      // SnapshotRewriter may already have replaced a registration with the target's. Keep those.
      if (plugins.contains(plugin) != sourcePlugins.contains(plugin)
          && !edits.isDeletedOrReplaced(plugin.registrationKey())) {
        edits.deleteKeyOrPrefix(plugin.registrationKey());
        report.addSkipped(
            plugins.contains(plugin)
                ? "Plugin registrations that this cluster's configuration file already declares"
                : "Plugins declared in the source cluster's configuration file",
            plugin.displayName());
      }
    }
  }
}
