package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Step;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.products.StoredFields;
import vaultsnapshot.recovery.snapshot.Mount;

/**
 * Compares and writes settings in the form that Vault's API uses.
 *
 * @param others the settings that aren't in the list of engines, by their paths below the engine
 */
public record EngineSettings(DataApi api, Mount engine, Map<String, JsonObject> others) {
  /**
   * The fields of the mount table that {@link MissingEngine} writes, or that the server computes.
   */
  private static final Set<String> KNOWN =
      Set.of(
          "table",
          "path",
          "type",
          "description",
          "config",
          "options",
          "local",
          "seal_wrap",
          "external_entropy_access",
          "uuid",
          "backend_aware_uuid",
          "accessor",
          "namespace_id",
          "tainted",
          "running_plugin_version",
          "running_sha256");

  /** A request that puts settings back. */
  private record Change(String path, Difference difference, Step write) {}

  /** Names the settings that Vault has with another value. It lacks those of other versions. */
  static List<String> changes(JsonObject wanted, JsonObject live) {
    return wanted.keySet().stream()
        .filter(name -> live.has(name) && !wanted.get(name).equals(live.get(name)))
        .map(name ->
            "change "
                + name
                + (isPlain(live.get(name)) && isPlain(wanted.get(name))
                    ? " from %s to %s".formatted(live.get(name), wanted.get(name))
                    : ""))
        .toList();
  }

  /** A text in a setting can contain a password. */
  private static boolean isPlain(JsonElement value) {
    return value instanceof JsonPrimitive plain && !plain.isString();
  }

  public Item item() {
    List<String> lost = StoredFields.otherThan(KNOWN, engine.description());
    return new Item(
        engine.path(), this::compare, this::write, () -> Difference.MISSING.losing(lost));
  }

  /** Returns one of {@link #others} as an item of its own. */
  public Optional<Item> item(String path) {
    return Optional.ofNullable(others.get(path.substring(engine.path().length())))
        .map(wanted ->
            new Item(
                path,
                target ->
                    api.read(target)
                        .map(live -> Difference.ofSettings(wanted, live).needsOverwrite(live))
                        .orElse(Difference.MISSING),
                target -> api.write(target, wanted)));
  }

  /** Returns those of {@link #others} that are in a folder. */
  public List<Item> itemsIn(Selection folder) {
    return others.keySet().stream()
        .map(engine.path()::concat)
        .filter(path -> folder.isFolder() && folder.targetOf(path).isPresent())
        .flatMap(path -> item(path).stream())
        .toList();
  }

  private Difference compare(String target) throws IOException, InterruptedException {
    List<Difference> all = changesAt(target).stream().map(Change::difference).toList();
    return Difference.ofSettings(all.stream().flatMap(each -> each.remarks().stream()).toList())
        .seeing(all.stream().map(Difference::present).toList())
        .losing(all.stream().flatMap(each -> each.lost().stream()).toList());
  }

  private void write(String target) throws IOException, InterruptedException {
    List<String> refused = new ArrayList<>();
    for (Change change : changesAt(target)) {
      try {
        if (change.difference().state() != Difference.State.SAME) {
          change.write().run();
        }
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
    String tune = "sys/mounts/" + target + "tune";
    JsonObject wanted = engine.settings();
    JsonObject live = new JsonObject();
    Optional<LiveEngine> found = LiveEngine.find(api, target);
    if (found.isPresent()) {
      live = found.get().settings();
      MountSettings.resets(api, wanted, found.get()).asMap().forEach(wanted::add);
    }
    // In the list of engines, Vault omits settings that aren't set.
    for (String name : wanted.keySet()) {
      live.asMap().putIfAbsent(name, JsonNull.INSTANCE);
    }
    List<Change> all = new ArrayList<>(List.of(change(tune, wanted, live)));
    for (Map.Entry<String, JsonObject> other : others.entrySet()) {
      String path = target + other.getKey();
      all.add(change(path, other.getValue(), api.read(path).orElse(Json.of())));
    }
    return all;
  }

  private Change change(String path, JsonObject wanted, JsonObject live) {
    return new Change(path, Difference.ofSettings(wanted, live), () -> api.write(path, wanted));
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return engine.toString();
  }
}
