package vaultsnapshot.recovery.contents.rewrite;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.rewrite.SnapshotRewriter.Purpose;

/**
 * Decides which audit devices of a snapshot another cluster gets.
 *
 * <p>OpenBao also stores the devices of its configuration file, and creates them at each start. It
 * never becomes active if another stored device has the path of one.
 */
final class AuditDevices {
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
        }
      }
      changes.put(table, Json.of("type", "audit", "entries", kept));
    }
  }

  private static List<JsonObject> devices(OpenSnapshot cluster, String table) throws IOException {
    return Json.objects(cluster.json(table).orElseGet(JsonObject::new), "entries");
  }

  private static boolean isConfigured(JsonObject device) {
    return Json.text(device, "table").equals(Optional.of("audit-config"));
  }

  private static String path(JsonObject device) {
    return "sys/audit/" + device.get("path").getAsString();
  }
}
