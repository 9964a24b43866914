package vaultsnapshot.support.fields;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoApi;

/** A server's description of its API. In paths, {@code {}} stands for each parameter. */
final class OpenApi {
  private final JsonObject schemas;
  private final Map<String, JsonObject> paths = new TreeMap<>();

  OpenApi(BaoApi admin) {
    JsonObject document = admin.get("sys/internal/specs/openapi").body();
    schemas = document.getAsJsonObject("components").getAsJsonObject("schemas");
    document
        .getAsJsonObject("paths")
        .asMap()
        .forEach((path, operations) ->
            paths.put(
                path.substring(1).replaceAll("\\{\\w+}", "{}"), operations.getAsJsonObject()));
  }

  /** Returns the paths outside {@code sys/} that can be read and written. */
  List<String> items() {
    return paths.keySet().stream()
        .filter(path ->
            !path.startsWith("sys/") && paths.get(path).has("get") && paths.get(path).has("post"))
        .toList();
  }

  /** Returns the schemas of a path's writable fields, and none if this product lacks the path. */
  Map<String, JsonObject> fieldsOf(String path) {
    JsonObject schema = paths.getOrDefault(path, Json.of());
    for (String step : List.of("post", "requestBody", "content", "application/json", "schema")) {
      schema = Json.objectOrEmpty(schema, step);
    }
    String name = Json.text(schema, "$ref").orElse("").replaceFirst(".*/", "");
    Map<String, JsonObject> fields = new TreeMap<>();
    Json.objectOrEmpty(Json.objectOrEmpty(schemas, name), "properties")
        .asMap()
        .forEach((field, description) -> fields.put(field, description.getAsJsonObject()));
    return fields;
  }
}
