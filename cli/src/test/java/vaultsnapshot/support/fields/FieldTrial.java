package vaultsnapshot.support.fields;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoAnswer;

/** One field of one item. No other trial changes that item at the same time. */
public final class FieldTrial {
  /** What the server changes with each write. */
  private static final Pattern COUNTERS =
      Pattern.compile(
          "version|modif(ied|y_index)|(last_update|updated)_time|current_metadata_version|last_updated_by|last_vault_rotation|next_vault_rotation");

  private final FieldTrials all;
  private final ItemSample sample;
  private final String field;
  private final JsonObject schema;
  private final String engine;
  private String name;
  private String firstRefusal = "";
  private List<JsonElement> values = List.of();

  public enum Step {
    SET,
    CHANGE,
    UNSET
  }

  FieldTrial(
      FieldTrials all,
      ItemSample sample,
      String field,
      JsonObject schema,
      String engine,
      String name) {
    this.all = all;
    this.sample = sample;
    this.field = field;
    this.schema = schema;
    this.engine = engine;
    this.name = name;
  }

  void create() {
    JsonObject body = base();
    body.asMap().putAll(fill(sample.once().orElse(Json.of())).getAsJsonObject().asMap());
    BaoAnswer answer = all.admin.post(pathOf(sample.create().orElse(sample.item())), body);
    name = Json.text(Json.objectOrEmpty(answer.body(), "data"), "method_id").orElse(name);
    sample.then().forEach(path -> all.admin.post(pathOf(path), base()));
  }

  /** Gives the field the value that it has before a step. */
  public void prepare(Step step) {
    if (step != Step.SET && !values.isEmpty()) {
      write(values.getFirst());
    }
  }

  /** Changes the field, as far as the server allows that. */
  public void change(Step step) {
    if (step == Step.SET) {
      JsonObject before = read();
      for (List<JsonElement> candidates : all.candidatesFor(field, schema)) {
        if (write(candidates.getFirst())) {
          values = candidates;
          if (!read().equals(before)) {
            return;
          }
        }
      }
    } else if (!values.isEmpty()) {
      write(step == Step.CHANGE ? values.getLast() : unset());
    }
  }

  private JsonElement unset() {
    JsonElement given = sample.unset().orElse(Json.of()).get(field);
    if (given != null) {
      return given;
    }
    if (schema.has("default")) {
      return schema.get("default");
    }
    return switch (values.getFirst()) {
      case JsonObject _ -> Json.of();
      case JsonPrimitive value when value.isBoolean() -> new JsonPrimitive(!value.getAsBoolean());
      case JsonPrimitive value when value.isNumber() -> new JsonPrimitive(0);
      default -> new JsonPrimitive("");
    };
  }

  private boolean write(JsonElement value) {
    JsonObject body = base();
    body.add(field, fill(value));
    BaoAnswer answer = all.admin.call("POST", pathOf(sample.item()), Optional.of(body));
    if (firstRefusal.isEmpty() && !answer.isSuccess()) {
      firstRefusal = answer.body().toString();
    }
    return answer.isSuccess();
  }

  /** Returns the item as the API shows it, without empty fields. */
  public JsonObject read() {
    BaoAnswer answer =
        all.admin.call("GET", pathOf(sample.read().orElse(sample.item())), Optional.empty());
    JsonObject item = Json.objectOrEmpty(answer.body(), "data");
    item.entrySet()
        .removeIf(entry ->
            COUNTERS.matcher(entry.getKey()).matches()
                || List.of("null", "[]", "{}", "\"\"", "0", "false")
                    .contains(entry.getValue().toString())
                // The time until a static role's next rotation.
                || (entry.getKey().equals("ttl") && item.has("username")));
    return item;
  }

  private JsonObject base() {
    return fill(sample.base().orElse(Json.of())).getAsJsonObject();
  }

  private JsonElement fill(JsonElement json) {
    return all.fill(json, name);
  }

  private String pathOf(String template) {
    return engine + "/" + template.replace("{}", name);
  }

  /** Returns the item's path as {@code diff} prints it. */
  public String path() {
    return pathOf(sample.path().orElse(sample.item()));
  }

  /** A group's subgroups have it as their parent, so {@code diff} lists them with its name. */
  public boolean isAmong(Map<String, JsonObject> changes) {
    return changes.containsKey(path())
        || (field.equals("member_group_ids") && changes.values().toString().contains(name));
  }

  /** Returns the server's first error, which helps to find better values. */
  public String firstRefusal() {
    return firstRefusal;
  }

  /** Returns the kind of item and the field, as {@code untried.json} matches them. */
  public String title() {
    return sample.kind() + " " + field;
  }
}
