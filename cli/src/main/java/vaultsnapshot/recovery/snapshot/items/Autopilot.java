package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/** Raft autopilot's configuration, which is stored in {@code core/} and belongs to no mount. */
public final class Autopilot {
  /** The API path of the autopilot configuration, below {@code sys/}. */
  public static final String API_PATH = "storage/raft/autopilot/configuration";

  public static final String STORAGE_KEY = "core/raft/autopilot/configuration";

  private Autopilot() {}

  static JsonObject defaults() {
    return Json.of(
        "last_contact_threshold", "10s",
        "dead_server_last_contact_threshold", "24h0m0s",
        "max_trailing_logs", 1000,
        "server_stabilization_time", "10s");
  }

  /** Fills in the defaults, because the server stores a zero for a setting that has its default. */
  public static JsonObject toApiSettings(JsonObject storedConfig) {
    JsonObject settings = defaults();
    for (String name : storedConfig.keySet()) {
      JsonElement value = storedConfig.get(name);
      if (FieldRules.isNonZero(value) && !value.equals(new JsonPrimitive("0s"))) {
        settings.add(name, value);
      }
    }
    // The server stores cleanup_dead_servers in this field: 1 is true, and 2 is false.
    if (settings.remove("cleanup_dead_servers_value") instanceof JsonPrimitive cleanupCode) {
      settings.addProperty("cleanup_dead_servers", cleanupCode.getAsInt() == 1);
    }
    return settings;
  }

  /** Returns a snapshot's settings that the cluster doesn't have, as the API takes them. */
  public static Map<String, String> differingSettings(
      UnsealedSnapshot snapshot, UnsealedSnapshot cluster) throws IOException {
    Map<String, String> snapshotSettings = settingsIn(snapshot);
    snapshotSettings.entrySet().removeAll(settingsIn(cluster).entrySet());
    return snapshotSettings;
  }

  private static Map<String, String> settingsIn(UnsealedSnapshot snapshot) throws IOException {
    Map<String, String> values = new TreeMap<>(Map.of("cleanup_dead_servers", "false"));
    toApiSettings(snapshot.readCoreJson(STORAGE_KEY).orElseGet(JsonObject::new))
        .asMap()
        .forEach((name, value) -> values.put(name, value.getAsString()));
    return values;
  }
}
