package vaultsnapshot.support.fields;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.backends.LocalIssuer;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;

/** Fills a cluster with an item for each writable field of each kind of item. */
public final class FieldTrials {
  final BaoApi admin;

  /** What {@code $name} stands for in the tables. */
  private final Map<String, String> variables = new HashMap<>();

  /** Two values for the fields whose names match. Others get values by their type. */
  private final JsonObject values = table("values");

  private final List<ItemSample> samples =
      Json.objects(table("items"), "items").stream()
          .map(line -> JsonMapper.read(line, ItemSample.class))
          .toList();
  private final OpenApi api;

  public FieldTrials(BaoApi admin, PostgresServer database) {
    this.admin = admin;
    JsonObject catalog = admin.get("sys/plugins/catalog").data();
    Json.textList(catalog, "auth").forEach(type -> enable("auth/" + type, "auth/" + type));
    Stream.concat(Json.textList(catalog, "secret").stream(), Stream.of("database", "kv-v2"))
        .forEach(type -> enable(type, type));
    api = new OpenApi(admin);
    database.query("CREATE ROLE static LOGIN");
    variables.put("$database", database.connectionUrl());
    List.of(1, 2, 3).forEach(this::defineVariables);
  }

  private void defineVariables(int number) {
    variables.put("$certificate" + number, new LocalCa().pem());
    variables.put("$publicKey" + number, new LocalIssuer().publicKeyPem());
    variables.put("$entity" + number, admin.post("identity/entity").text("id"));
    variables.put("$group" + number, admin.post("identity/group").text("id"));
    variables.put(
        "$method" + number,
        admin.post("identity/mfa/method/totp", Json.of("issuer", "a")).text("method_id"));
    enable("auth/other" + number, "auth/userpass");
    variables.put("$accessor" + number, admin.get("sys/auth/other" + number).text("accessor"));
    admin.post(
        "identity/oidc/key/key" + number, Json.of("algorithm", "ES256", "allowed_client_ids", "*"));
    for (String kind : List.of("assignment", "scope")) {
      admin.post(
          "identity/oidc/" + kind + "/" + List.of("one", "two", "three").get(number - 1),
          Json.of("template", "{\"claim%d\": 1}".formatted(number)));
    }
  }

  public static JsonObject table(String name) {
    return Unchecked.get(() ->
        Json.parseObject(
                Files.readString(
                    Repository.file("cli/src/test/resources/fields/" + name + ".json")))
            .orElseThrow());
  }

  /** Returns the paths that look like items in the server's API, and have no sample. */
  public List<String> kindsWithoutSample() {
    return api.items().stream()
        .filter(path -> samples.stream().noneMatch(sample -> sample.kind().equals(path)))
        .toList();
  }

  /** Returns the trials of the items that a cluster has only once, with a list for each item. */
  public List<List<FieldTrial>> createGlobal() {
    return samples.stream().filter(ItemSample::isGlobal).map(this::create).toList();
  }

  /** Returns the trials of all other items. */
  public List<FieldTrial> createOthers() {
    return samples.stream()
        .filter(sample -> !sample.isGlobal())
        .flatMap(sample -> create(sample).stream())
        .toList();
  }

  private List<FieldTrial> create(ItemSample sample) {
    List<FieldTrial> trials = new ArrayList<>();
    Map<String, JsonObject> fields = api.fieldsOf(sample.kind());
    if (!sample.ifField().stream().allMatch(fields::containsKey)) {
      return trials;
    }
    String shared = sample.isNamed() && !fields.isEmpty() ? newEngine(sample, "") : "";
    fields.forEach((field, schema) -> {
      String name = (sample.name().orElse("") + field).replace("_", "").toLowerCase(Locale.ROOT);
      FieldTrial trial =
          new FieldTrial(
              this,
              sample,
              field,
              schema,
              sample.isNamed() ? shared : newEngine(sample, name),
              name);
      trial.create();
      trials.add(trial);
    });
    return trials;
  }

  private String newEngine(ItemSample sample, String suffix) {
    if (sample.isBuiltIn()) {
      return sample.engine();
    }
    String path = sample.engine() + "-" + samples.indexOf(sample) + suffix;
    enable(path, sample.engine());
    sample
        .needs()
        .orElse(Json.of())
        .asMap()
        .forEach((name, body) -> admin.post(path + "/" + name, fill(body, "").getAsJsonObject()));
    return path;
  }

  private void enable(String path, String type) {
    admin.post(
        (path.startsWith("auth/") ? "sys/" : "sys/mounts/") + path,
        Json.of("type", type.replace("auth/", "")));
    if (type.equals("kv-v2")) {
      admin.awaitStatus(path + "/config", 200);
    }
  }

  /** Returns a copy with the variables' values, and with the name of an item. */
  JsonElement fill(JsonElement json, String name) {
    JsonElement copy = json.deepCopy();
    switch (copy) {
      case JsonObject object -> object.asMap().replaceAll((_, value) -> fill(value, name));
      case JsonArray array -> array.asList().replaceAll(value -> fill(value, name));
      case JsonPrimitive text when text.isString() -> {
        return new JsonPrimitive(
            variables.getOrDefault(text.getAsString(), text.getAsString().replace("{}", name)));
      }
      default -> {}
    }
    return copy;
  }

  /** Returns pairs of values, of which the server hopefully accepts one. */
  List<List<JsonElement>> candidatesFor(String field, JsonObject schema) {
    List<List<JsonElement>> pairs = new ArrayList<>();
    String type = Json.text(schema, "type").orElse("");
    if (!type.equals("boolean")) {
      values.keySet().stream()
          .filter(field::matches)
          .forEach(names -> pairs.add(values.getAsJsonArray(names).asList()));
    }
    String byType =
        switch (type) {
          case "boolean" -> "[[true, false], [false, true]]";
          case "object" -> "[[{'a': '1'}, {'a': '2'}]]";
          case "integer", "number" -> "[[7200, 10800], [7, 8]]";
          default -> "[['2h', '3h'], ['a1', 'a2']]";
        };
    JsonParser.parseString(byType)
        .getAsJsonArray()
        .forEach(pair -> pairs.add(pair.getAsJsonArray().asList()));
    return pairs;
  }
}
