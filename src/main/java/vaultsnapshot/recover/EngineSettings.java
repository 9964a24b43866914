package vaultsnapshot.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.contents.Mount;
import vaultsnapshot.vault.DataApi;

/** Compares and writes settings in the form that Vault's API uses. */
record EngineSettings(DataApi api) {

  /** Names the settings that Vault has with another value. It lacks those of other versions. */
  static List<String> changes(JsonObject wanted, JsonObject live) {
    return wanted.keySet().stream()
        .filter(name -> live.has(name) && !wanted.get(name).equals(live.get(name)))
        .map("change "::concat)
        .toList();
  }

  /**
   * Returns the item for the settings of an engine.
   *
   * @param others the settings that aren't in the list of engines, by their paths below the engine
   */
  Item ofEngine(Mount engine, Map<String, JsonObject> others) {
    return new Item(
        engine.path(),
        target -> Difference.ofSettings(changes(engine, others, target)),
        target -> {
          if (!mountChanges(engine, target).isEmpty()) {
            String path = "sys/mounts/" + target + "tune";
            api.write(path, engine.settings());
          }
          for (Map.Entry<String, JsonObject> other : others.entrySet()) {
            if (!changes(other, target).isEmpty()) {
              api.write(target + other.getKey(), other.getValue());
            }
          }
        });
  }

  private List<String> changes(Mount engine, Map<String, JsonObject> others, String target)
      throws IOException, InterruptedException {
    List<String> changes = new ArrayList<>(mountChanges(engine, target));
    for (Map.Entry<String, JsonObject> other : others.entrySet()) {
      changes.addAll(changes(other, target));
    }
    return changes;
  }

  private List<String> changes(Map.Entry<String, JsonObject> settings, String target)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = api.read(target + settings.getKey());
    return changes(settings.getValue(), live.orElseGet(JsonObject::new));
  }

  /** In the list of engines, Vault omits settings that aren't set. */
  private List<String> mountChanges(Mount engine, String target)
      throws IOException, InterruptedException {
    JsonObject wanted = engine.settings();
    JsonObject live =
        LiveEngine.find(api, target).map(LiveEngine::settings).orElseGet(JsonObject::new);
    return wanted.keySet().stream()
        .filter(name -> !wanted.get(name).equals(live.get(name)))
        .map("change "::concat)
        .toList();
  }
}
