package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;

/**
 * The audit devices and plugins in the configuration file of an OpenBao server. They belong to the
 * server, like its seal.
 *
 * <p>OpenBao stores a record of each, and compares it with the file whenever a node becomes active.
 * It adds missing records, but the node fails to become active if a record conflicts with the file.
 */
public final class Declarations {
  public static final Declarations NONE = new Declarations(List.of(), List.of());

  /** The audit devices, whose options can contain passwords. */
  private final List<JsonObject> devices;

  private final List<Plugin> plugins;

  /** Accepts audit devices in either the storage format or the API's. */
  public Declarations(List<JsonObject> devices, List<Plugin> plugins) {
    this.devices = devices;
    this.plugins = plugins;
  }

  /**
   * A snapshot without the records that contradict a server's configuration file.
   *
   * @param archive empty if the snapshot has no such record
   */
  public record Fitted(Optional<RewrittenArchive> archive, RewriteReport report) {}

  /** Returns what the server's configuration file declared when the snapshot was taken. */
  public static Declarations in(OpenSnapshot snapshot) throws IOException {
    List<Plugin> plugins = new ArrayList<>();
    for (Plugin plugin : Plugin.registeredIn(snapshot.entries().keySet())) {
      if (snapshot.json(plugin.registration()).filter(Declarations::isDeclared).isPresent()) {
        plugins.add(plugin);
      }
    }
    return new Declarations(AuditDevices.declaredIn(snapshot), plugins);
  }

  /**
   * Returns whether a plugin registration, from storage or from the API, was declared in the
   * configuration file.
   */
  public static boolean isDeclared(JsonObject registration) {
    return Json.flag(registration, "declarative").orElse(false);
  }

  List<JsonObject> devices() {
    return devices;
  }

  public boolean isEmpty() {
    return devices.isEmpty() && plugins.isEmpty();
  }

  /** Returns the first words of each block in the file, such as {@code audit "file" "main"}. */
  public List<String> blocks() {
    return Stream.concat(
            devices.stream()
                .map(device ->
                    block(
                        "audit",
                        Json.text(device, "type").orElse(""),
                        Json.text(device, "path").orElse("").replaceFirst("/$", ""))),
            plugins.stream()
                .map(plugin ->
                    block(
                        "plugin",
                        plugin.name().replaceFirst("/.*", ""),
                        plugin.name().replaceFirst(".*?/", ""))))
        .distinct()
        .toList();
  }

  private static String block(String keyword, String type, String name) {
    return Printable.line("%s \"%s\" \"%s\"".formatted(keyword, type, name));
  }

  /**
   * Removes the audit devices and plugins that conflict with these declarations. Nothing else
   * changes: the snapshot keeps its seal, and gets none of the server's tokens.
   */
  public Fitted fit(OpenSnapshot snapshot) throws IOException {
    ChangedEntries changes = new ChangedEntries(snapshot);
    RewriteReport report = new RewriteReport();
    AuditDevices.filter(snapshot, devices, Purpose.MOVE, changes, report);
    filterPlugins(snapshot, changes, report);
    return new Fitted(
        changes.isEmpty()
            ? Optional.empty()
            : Optional.of(new RewrittenArchive(snapshot, snapshot, changes)),
        report);
  }

  /**
   * Removes each plugin registration that is declared in the source's or the target's configuration
   * file, but not in both.
   */
  void filterPlugins(OpenSnapshot snapshot, ChangedEntries changes, RewriteReport report)
      throws IOException {
    List<Plugin> declaredThen = in(snapshot).plugins;
    for (Plugin plugin : Plugin.registeredIn(snapshot.entries().keySet())) {
      // Skip the registrations that the rewrite has already replaced with the target's own.
      if (plugins.contains(plugin) != declaredThen.contains(plugin)
          && !changes.isRemoved(plugin.registration())) {
        changes.remove(plugin.registration());
        report.addLeftOut(
            plugins.contains(plugin)
                ? "Plugin registrations that this cluster's configuration file already declares"
                : "Plugins declared in the source cluster's configuration file",
            plugin.title());
      }
    }
  }
}
