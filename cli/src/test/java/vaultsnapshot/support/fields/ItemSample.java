package vaultsnapshot.support.fields;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * How to make an item of one kind: a line of {@code items.json}. In each text, {@code {}} stands
 * for the item's name. A kind without a name exists once in its engine.
 *
 * @param engine the type of the engine, which is also its path
 * @param item the path below the engine that changes the item
 * @param base the fields that each write needs
 * @param needs what to write into the engine first, by its paths
 * @param create the path that creates the item, if that is another one
 * @param once more fields for that request
 * @param then paths that get {@code base} afterwards
 * @param read the path that shows the item, if that is another one
 * @param path the path that {@code diff} prints, if that is another one
 * @param unset the values that unset fields, where empty ones don't
 * @param ifField a field that the product must have for this sample
 * @param name tells two samples of one kind apart
 */
public record ItemSample(
    String engine,
    String item,
    Optional<JsonObject> base,
    Optional<JsonObject> needs,
    Optional<String> create,
    Optional<JsonObject> once,
    List<String> then,
    Optional<String> read,
    Optional<String> path,
    Optional<JsonObject> unset,
    Optional<String> ifField,
    Optional<String> name) {
  boolean isNamed() {
    return item.contains("{}");
  }

  boolean isBuiltIn() {
    return List.of("sys", "identity", "auth/token").contains(engine);
  }

  /** Returns whether a cluster has only one, so that its fields must be tried in turn. */
  boolean isGlobal() {
    return isBuiltIn() && !isNamed();
  }

  /** Returns its path as {@link OpenApi} has it. */
  String kind() {
    return engine + "/" + item;
  }
}
