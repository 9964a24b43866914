package vaultsnapshot.recovery.recover;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Step;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.contents.Mount;

/**
 * Compares and writes settings in the form that Vault's API uses.
 *
 * @param others the settings that aren't in the list of engines, by their paths below the engine
 */
record EngineSettings(DataApi api, Mount engine, Map<String, JsonObject> others) {
  /**
   * A request that puts settings back.
   *
   * @param names the settings that differ
   */
  private record Change(String path, List<String> names, Step write) {}

  /** Names the settings that Vault has with another value. It lacks those of other versions. */
  static List<String> changes(JsonObject wanted, JsonObject live) {
    return wanted.keySet().stream()
        .filter(name -> live.has(name) && !wanted.get(name).equals(live.get(name)))
        .map("change "::concat)
        .toList();
  }

  Item item() {
    return new Item(engine.path(), this::compare, this::write);
  }

  private Difference compare(String target) throws IOException, InterruptedException {
    return Difference.ofSettings(
        changesAt(target).stream().flatMap(change -> change.names().stream()).toList());
  }

  private void write(String target) throws IOException, InterruptedException {
    List<String> refused = new ArrayList<>();
    for (Change change : changesAt(target)) {
      try {
        change.write().run();
      } catch (ExplainedException failure) {
        refused.add(change.path() + ": " + failure.getMessage());
      }
    }
    if (!refused.isEmpty()) {
      throw new ExplainedException(
          String.join("\n", refused) + "\nTo write the settings again, add --overwrite.");
    }
  }

  private List<Change> changesAt(String target) throws IOException, InterruptedException {
    JsonObject live = LiveEngine.find(api, target).map(LiveEngine::settings).orElse(Json.of());
    // In the list of engines, Vault omits settings that aren't set.
    engine.settings().keySet().forEach(name -> live.asMap().putIfAbsent(name, JsonNull.INSTANCE));
    List<Change> all = new ArrayList<>();
    all.add(change("sys/mounts/" + target + "tune", engine.settings(), live));
    for (Map.Entry<String, JsonObject> other : others.entrySet()) {
      String path = target + other.getKey();
      all.add(change(path, other.getValue(), api.read(path).orElse(Json.of())));
    }
    return all.stream().filter(change -> !change.names().isEmpty()).toList();
  }

  private Change change(String path, JsonObject wanted, JsonObject live) {
    return new Change(path, changes(wanted, live), () -> api.write(path, wanted));
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return engine.toString();
  }
}
