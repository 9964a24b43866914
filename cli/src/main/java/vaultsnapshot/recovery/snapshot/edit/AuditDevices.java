package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Decides which of a snapshot's audit devices are restored to the target cluster. No restored
 * device may conflict with a device in the target's configuration file (its {@link
 * ConfigFileDeclarations}).
 */
public final class AuditDevices {
  private static final String MUST_BE_WRITABLE_MESSAGE =
      "Each node must be able to write to these audit devices, or Vault will reject all"
          + " requests";

  private static final String SALT_PREFIX = "audit/";

  private AuditDevices() {}

  /**
   * Gives a copy the target cluster's audit devices instead of the snapshot's. They keep their
   * salts, so that hashes in their logs stay comparable.
   */
  static void useTargetDevices(
      UnsealedSnapshot snapshot, UnsealedSnapshot target, EntryEdits edits, RewriteReport report)
      throws IOException {
    for (String table : SnapshotOrigin.AUDIT_TABLE_KEYS) {
      byte[] storedTable = snapshot.rawCoreEntries().getOrDefault(table, new byte[0]);
      // A damaged table is no error here, because it is replaced and read only for the report.
      if (snapshot.keyring().canDecrypt(table, storedTable)) {
        for (JsonObject device : devices(snapshot, table)) {
          report.addSkipped("The source cluster's audit devices", path(device));
        }
      }
    }
    edits.copyFrom(target, SnapshotOrigin.AUDIT_TABLE_KEYS);
    describeAll(target).forEach(device -> report.addPrerequisite(MUST_BE_WRITABLE_MESSAGE, device));
    edits.deleteKeyOrPrefix(SALT_PREFIX);
    try (EntryReader reader = new EntryReader(target.archive().open())) {
      while (reader.nextWithPrefix(SALT_PREFIX)) {
        target.keyring().tryDecrypt(reader).ifPresent(salt -> edits.put(reader.key(), salt));
      }
    }
  }

  /**
   * Removes and reports the devices that conflict with the target's configuration file, or that
   * only the source cluster's file declares.
   */
  static void removeUnrestorable(
      UnsealedSnapshot snapshot,
      List<JsonObject> declaredByTarget,
      EntryEdits edits,
      RewriteReport report)
      throws IOException {
    for (String table : SnapshotOrigin.AUDIT_TABLE_KEYS) {
      List<JsonObject> stored = devices(snapshot, table);
      List<JsonObject> kept = new ArrayList<>();
      for (JsonObject device : stored) {
        if (isDeclaredInConfigFile(device)
            && declaredByTarget.stream().anyMatch(other -> haveSameSettings(other, device))) {
          // The target already writes to this device, so there is no prerequisite to report.
          kept.add(device);
        } else if (declaredByTarget.stream().anyMatch(other -> pathsOverlap(other, device))) {
          report.addSkipped(
              "Audit devices that conflict with those in this cluster's configuration file",
              path(device));
        } else if (isDeclaredInConfigFile(device)) {
          report.addSkipped(
              "Audit devices declared in the source cluster's configuration file", path(device));
        } else {
          kept.add(device);
          report.addPrerequisite(MUST_BE_WRITABLE_MESSAGE, describe(device));
        }
      }
      if (kept.size() < stored.size()) {
        edits.put(table, Json.of("type", "audit", "entries", kept));
      }
    }
  }

  /** OpenBao rejects any change to a declared device, even to its description. */
  private static boolean haveSameSettings(JsonObject one, JsonObject other) {
    return Stream.of("path", "type", "description")
            .allMatch(field ->
                Json.text(one, field).orElse("").equals(Json.text(other, field).orElse("")))
        && Json.bool(one, "local").orElse(false).equals(Json.bool(other, "local").orElse(false))
        && Json.objectOrEmpty(one, "options").equals(Json.objectOrEmpty(other, "options"));
  }

  /** The server rejects two devices if one's path is a prefix of the other's. */
  private static boolean pathsOverlap(JsonObject one, JsonObject other) {
    return path(one).startsWith(path(other)) || path(other).startsWith(path(one));
  }

  /**
   * Describes the cluster's audit devices that a restore removes. The server recreates those that
   * its configuration file declares.
   */
  public static List<String> describeLostByRestore(
      UnsealedSnapshot snapshot, UnsealedSnapshot target) throws IOException {
    List<String> lost = new ArrayList<>();
    for (JsonObject device : allDevices(target)) {
      if (!isDeclaredInConfigFile(device)) {
        lost.add(describe(device));
      }
    }
    lost.removeAll(describeAll(snapshot));
    return lost;
  }

  static List<JsonObject> declaredIn(UnsealedSnapshot snapshot) throws IOException {
    return allDevices(snapshot).stream().filter(AuditDevices::isDeclaredInConfigFile).toList();
  }

  public static List<String> describeAll(UnsealedSnapshot snapshot) throws IOException {
    return allDevices(snapshot).stream().map(AuditDevices::describe).toList();
  }

  /** Returns the path and log destination of a device in the storage or API format. */
  public static String describe(JsonObject device) {
    JsonObject options = Json.objectOrEmpty(device, "options");
    String destination =
        Stream.of("file_path", "address", "uri")
            .flatMap(name -> Json.text(options, name).stream())
            // Show only a URL's scheme, host and port: the rest can contain a password or token.
            .map(address ->
                address.replaceFirst("(?<=//)[^/]*@", "").replaceFirst("(//[^/?]*).*", "$1"))
            .findFirst()
            .or(() -> Json.text(device, "type"))
            .orElse("");
    return TerminalText.escapeLine(path(device) + " (" + destination + ")");
  }

  private static List<JsonObject> allDevices(UnsealedSnapshot snapshot) throws IOException {
    List<JsonObject> devices = new ArrayList<>();
    for (String table : SnapshotOrigin.AUDIT_TABLE_KEYS) {
      devices.addAll(devices(snapshot, table));
    }
    return devices;
  }

  private static List<JsonObject> devices(UnsealedSnapshot snapshot, String table)
      throws IOException {
    return Json.objects(snapshot.readCoreJson(table).orElseGet(JsonObject::new), "entries");
  }

  private static boolean isDeclaredInConfigFile(JsonObject device) {
    return Json.text(device, "table").equals(Optional.of("audit-config"));
  }

  private static String path(JsonObject device) {
    return "sys/audit/" + Json.text(device, "path").orElse("");
  }
}
