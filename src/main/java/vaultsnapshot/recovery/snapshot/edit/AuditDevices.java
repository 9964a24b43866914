package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;

/**
 * Decides which audit devices of a snapshot another cluster gets.
 *
 * <p>OpenBao also stores the devices of its configuration file, and creates them at each start. It
 * never becomes active if another stored device has the path of one.
 */
public final class AuditDevices {
  public static final String NEEDED =
      "Each node must be able to write to these audit devices, or Vault answers no request";

  private static final List<String> TABLES = List.of("core/audit", "core/local-audit");

  private AuditDevices() {}

  static void filter(
      OpenSnapshot snapshot,
      OpenSnapshot target,
      Purpose purpose,
      ChangedEntries changes,
      RewriteReport report)
      throws IOException {
    Set<String> configured = new HashSet<>();
    for (String table : TABLES) {
      devices(target, table).stream()
          .filter(AuditDevices::isConfigured)
          .forEach(device -> configured.add(path(device)));
    }
    for (String table : TABLES) {
      JsonArray kept = new JsonArray();
      for (JsonObject device : devices(snapshot, table)) {
        if (purpose != Purpose.MOVE) {
          report.addLeftOut("Audit devices", path(device));
        } else if (configured.contains(path(device))) {
          report.addLeftOut(
              "Audit devices that this cluster's configuration file replaces", path(device));
        } else if (isConfigured(device)) {
          report.addLeftOut("Audit devices from the old configuration file", path(device));
        } else {
          kept.add(device);
          report.addNeed(NEEDED, describe(device));
        }
      }
      changes.put(table, Json.of("type", "audit", "entries", kept));
    }
  }

  /** Returns the name of each device of a cluster, with its file or address. */
  public static List<String> describe(OpenSnapshot cluster) throws IOException {
    List<String> all = new ArrayList<>();
    for (String table : TABLES) {
      devices(cluster, table).forEach(device -> all.add(describe(device)));
    }
    return all;
  }

  /** Describes a device in the form in which it is stored, or in that of the API. */
  public static String describe(JsonObject device) {
    JsonObject options = Json.objectOrEmpty(device, "options");
    String destination =
        Stream.of("file_path", "address", "uri")
            .flatMap(name -> Json.text(options, name).stream())
            // An address can contain a password or a token.
            .map(address ->
                address.replaceFirst("(?<=//)[^/]*@", "").replaceFirst("(//[^/?]*).*", "$1"))
            .findFirst()
            .or(() -> Json.text(device, "type"))
            .orElse("");
    return Printable.line(path(device) + " (" + destination + ")");
  }

  private static List<JsonObject> devices(OpenSnapshot cluster, String table) throws IOException {
    return Json.objects(cluster.json(table).orElseGet(JsonObject::new), "entries");
  }

  private static boolean isConfigured(JsonObject device) {
    return Json.text(device, "table").equals(Optional.of("audit-config"));
  }

  private static String path(JsonObject device) {
    return "sys/audit/" + Json.text(device, "path").orElse("");
  }
}
