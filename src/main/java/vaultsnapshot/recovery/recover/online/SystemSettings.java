package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.products.StoredFields;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.items.ItemTable;

/**
 * Password policies and rate limit quotas. The pause uses the quotas, so they can't come back in
 * it.
 *
 * @param entries by their keys below {@code sys/}
 */
record SystemSettings(DataApi api, Map<String, JsonObject> entries) implements ApiItems {
  private static final Pattern ENTRIES =
      Pattern.compile("password_policy/.+|quotas/(config|rate-limit/.+)");

  static SystemSettings of(DataApi api, Namespace snapshot, Mount system) throws IOException {
    Map<String, JsonObject> entries = snapshot.entries(system, ENTRIES);
    entries.putIfAbsent("quotas/config", ItemTable.defaultsOf("quotas/config"));
    return new SystemSettings(api, entries);
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    for (Map.Entry<String, JsonObject> entry : entries.entrySet()) {
      String path = "sys/" + entry.getKey().replaceFirst("^password_policy/", "policies/password/");
      JsonObject wanted =
          entry.getKey().startsWith("quotas/rate-limit/")
              ? rateLimit(entry.getValue())
              : entry.getValue();
      receiver.accept(
          new Item(
              path,
              target -> compare(target, wanted),
              target -> RateLimits.write(api, target, wanted)));
    }
  }

  private Difference compare(String target, JsonObject wanted)
      throws IOException, InterruptedException {
    if (target.startsWith("sys/quotas/")
        && ClientPause.isIn(entries.getOrDefault("quotas/config", Json.of()))) {
      return Difference.because(
          "The snapshot was taken while 'recover' had paused the clients. Choose another one.");
    }
    return api.read(target)
        .map(live -> Difference.ofSettings(wanted, live).needsOverwrite(live))
        .orElse(Difference.MISSING);
  }

  /** The API has one path instead of three, and seconds. */
  private static JsonObject rateLimit(JsonObject stored) {
    JsonObject limit = stored.deepCopy();
    String path =
        Stream.of("namespace_path", "mount_path", "path_suffix")
            .map(field ->
                Json.text(stored, field)
                    .filter(part -> !field.equals("namespace_path") || !part.equals("root"))
                    .orElse(""))
            .collect(Collectors.joining());
    limit
        .keySet()
        .removeAll(List.of("id", "name", "type", "namespace_path", "mount_path", "path_suffix"));
    limit.addProperty("path", path);
    Stream.of("interval", "block_interval")
        .forEach(field -> limit.asMap().computeIfPresent(field, (_, time) -> Mount.seconds(time)));
    // Without a value, the server chooses its default.
    limit
        .entrySet()
        .removeIf(field ->
            field.getKey().matches("group_by|secondary_rate")
                && !StoredFields.isSet(field.getValue()));
    return limit;
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return "sys/";
  }
}
