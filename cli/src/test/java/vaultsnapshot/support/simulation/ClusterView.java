package vaultsnapshot.support.simulation;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.simulation.Thing.Kind;

/** Reads all things that the simulation can change. */
public final class ClusterView {
  static final Set<String> ENGINES = Set.of("kv", "transit", "pki", "approle", "userpass");

  private final BaoApi api;
  private final Map<String, Thing> things = new TreeMap<>();
  private final Map<String, String> kvVersions = new HashMap<>();
  private final Map<String, String> kvExpiries = new HashMap<>();
  private final Map<String, String> enginesByPath = new HashMap<>();
  private final Map<String, String> enginesByAccessor = new HashMap<>();

  private ClusterView(BaoApi api) {
    this.api = api;
  }

  /** Returns the things by their IDs. */
  public static Map<String, Thing> read(BaoApi api) {
    ClusterView view = new ClusterView(api);
    mounts(api).forEach(view::readEngine);
    view.readSystem();
    view.readIdentities();
    return view.things;
  }

  /**
   * Returns each KV v2 secret's version by its ID. A view has no versions, because a recovered
   * value gets a new one.
   */
  public static Map<String, String> kvVersions(BaoApi api) {
    return readKv(api).kvVersions;
  }

  /** Returns when {@code delete_version_after} will delete each KV v2 secret's value, by its ID. */
  public static Map<String, String> kvExpiries(BaoApi api) {
    return readKv(api).kvExpiries;
  }

  private static ClusterView readKv(BaoApi api) {
    ClusterView view = new ClusterView(api);
    mounts(api)
        .forEach((path, mount) -> {
          if (typeOf(mount).equals("kv2")) {
            view.readEngine(path, mount);
          }
        });
    return view;
  }

  /** Returns the path of the mount that each quota limits. */
  public static Map<String, String> quotaPaths(Map<String, Thing> view) {
    return view.values().stream()
        .filter(thing -> thing.kind() == Kind.QUOTA && view.containsKey(thing.needs().getFirst()))
        .collect(Collectors.toMap(Thing::path, quota -> view.get(quota.needs().getFirst()).path()));
  }

  /** Returns the engines and login methods of the simulation by their paths. */
  static Map<String, JsonObject> mounts(BaoApi api) {
    Map<String, JsonObject> mounts = new TreeMap<>();
    api.get("sys/mounts")
        .data()
        .asMap()
        .forEach((path, mount) -> mounts.put(path, mount.getAsJsonObject()));
    api.get("sys/auth")
        .data()
        .asMap()
        .forEach((path, mount) -> mounts.put("auth/" + path, mount.getAsJsonObject()));
    mounts.values().removeIf(mount -> !ENGINES.contains(text(mount, "type")));
    return mounts;
  }

  /** Returns the type, and for KV the version too. */
  static String typeOf(JsonObject mount) {
    String type = text(mount, "type");
    return type.equals("kv") ? type + text(mount.getAsJsonObject("options"), "version") : type;
  }

  private void readEngine(String path, JsonObject mount) {
    String engine = text(mount, "uuid");
    enginesByPath.put(path, engine);
    enginesByAccessor.put(text(mount, "accessor"), engine);
    add(Kind.ENGINE, engine, path, Map.of("name", path));
    JsonObject config = mount.getAsJsonObject("config");
    add(
        Kind.TUNING,
        "tuning " + engine,
        (path.startsWith("auth/") ? "sys/" : "sys/mounts/") + path + "tune",
        Map.of(
            "description", text(mount, "description"),
            "ttl", text(config, "default_lease_ttl"),
            "rest", text(config, "audit_non_hmac_request_keys")),
        engine);
    switch (typeOf(mount)) {
      case "kv1" ->
          walk(
              path,
              "",
              name ->
                  add(
                      Kind.SECRET,
                      engine + name,
                      path + name,
                      Map.of("value", read(path + name).toString()),
                      engine));
      case "kv2" -> walk(path + "metadata/", "", name -> readVersionedSecret(engine, path, name));
      case "approle" ->
          api.list(path + "role").forEach(name -> readAppRole(engine, path + "role/" + name));
      case "userpass" ->
          api.list(path + "users")
              .forEach(name ->
                  add(
                      Kind.NAMED,
                      engine + name,
                      path + "users/" + name,
                      loginFields(read(path + "users/" + name)),
                      engine));
      case "transit" -> api.list(path + "keys").forEach(name -> readTransitKey(engine, path, name));
      default -> readPki(engine, path);
    }
  }

  private void walk(String root, String folder, Consumer<String> visitor) {
    for (String name : api.list(root + folder)) {
      if (name.endsWith("/")) {
        walk(root, folder + name, visitor);
      } else {
        visitor.accept(folder + name);
      }
    }
  }

  private void readVersionedSecret(String engine, String path, String name) {
    JsonObject metadata = read(path + "metadata/" + name);
    kvVersions.put(engine + name, text(metadata, "current_version"));
    BaoAnswer data = api.call("GET", path + "data/" + name, Optional.empty());
    if (data.isSuccess()) {
      Json.text(Json.objectOrEmpty(data.data(), "metadata"), "deletion_time")
          .filter(time -> !time.isEmpty())
          .ifPresent(time -> kvExpiries.put(engine + name, time));
    }
    add(
        Kind.SECRET,
        engine + name,
        path + name,
        Map.of(
            "value", data.isSuccess() ? text(data.data(), "data") : "",
            "metadata", text(metadata, "custom_metadata"),
            "rest", text(metadata, "max_versions")),
        engine);
  }

  private void readAppRole(String engine, String path) {
    add(
        Kind.WITH_ID,
        engine + text(read(path + "/role-id"), "role_id"),
        path,
        loginFields(read(path)),
        engine);
  }

  /** The settings are merged as one. Each is there alone too, because later work can repair one. */
  private static Map<String, String> loginFields(JsonObject role) {
    Map<String, String> fields = policies(role, "token_policies");
    fields.put("ttl", text(role, "token_ttl"));
    List<String> settings = List.of("token_num_uses", "token_bound_cidrs", "bind_secret_id");
    settings.forEach(name -> fields.put(name, text(role, name)));
    fields.put("rest", settings.stream().map(fields::get).collect(Collectors.joining(" ")).strip());
    return fields;
  }

  /** What its first version makes of a text shows which key it is. */
  private void readTransitKey(String engine, String path, String name) {
    JsonObject key = read(path + "keys/" + name);
    JsonObject input = JsonParser.parseString("{'input':'aGk=','key_version':1}").getAsJsonObject();
    String id = engine + text(api.post(path + "hmac/" + name, input).data(), "hmac");
    // A revert returns a key to its name, and keeps the copy that the run moved aside.
    if (things.containsKey(id) && name.contains("-replaced")) {
      return;
    }
    add(
        Kind.WITH_ID,
        id,
        path + "keys/" + name,
        Map.of(
            "name",
            name,
            "rest",
            text(key, "deletion_allowed")
                + " "
                + text(key, "auto_rotate_period")
                + " "
                + text(key, "exportable"),
            Thing.VERSIONS,
            text(key, "latest_version")),
        engine);
  }

  private void readPki(String engine, String path) {
    for (String name : api.list(path + "roles")) {
      JsonObject role = read(path + "roles/" + name);
      add(
          Kind.NAMED,
          engine + name,
          path + "roles/" + name,
          Map.of("ttl", text(role, "ttl"), "rest", text(role, "allowed_domains")),
          engine);
    }
    for (String id : api.list(path + "issuers")) {
      JsonObject issuer = read(path + "issuer/" + id);
      String name = text(issuer, "issuer_name");
      add(
          Kind.WITH_ID,
          id,
          path + "issuer/" + name,
          Map.of("name", name, "algorithm", text(issuer, "revocation_signature_algorithm")),
          engine);
    }
  }

  private void readSystem() {
    for (String name : api.list("sys/policies/acl")) {
      String path = "sys/policies/acl/" + name;
      if (name.matches("p\\d")) {
        add(Kind.NAMED, path, path, Map.of("rest", text(read(path), "policy")));
      }
    }
    for (String name : api.list("sys/quotas/rate-limit")) {
      String path = "sys/quotas/rate-limit/" + name;
      JsonObject quota = read(path);
      String engine =
          enginesByPath.getOrDefault(text(quota, "path"), "no engine at " + text(quota, "path"));
      add(Kind.QUOTA, path, path, Map.of("rest", text(quota, "rate") + " " + engine), engine);
    }
  }

  private void readIdentities() {
    for (String id : api.list("identity/entity/id")) {
      JsonObject entity = read("identity/entity/id/" + id);
      String path = addIdentity("entity", id, entity);
      for (JsonElement each : entity.getAsJsonArray("aliases")) {
        JsonObject alias = each.getAsJsonObject();
        String accessor = text(alias, "mount_accessor");
        add(
            Kind.ALIAS,
            text(alias, "id"),
            path,
            Map.of("rest", id + " " + accessor + " " + text(alias, "name")),
            id,
            enginesByAccessor.getOrDefault(accessor, "no login method"));
      }
    }
    Map<String, JsonObject> groups = new TreeMap<>();
    api.list("identity/group/id").forEach(id -> groups.put(id, read("identity/group/id/" + id)));
    groups.forEach((id, group) -> addIdentity("group", id, group));
    groups.forEach((id, group) -> {
      for (String other :
          Stream.concat(texts(group, "member_entity_ids"), texts(group, "parent_group_ids"))
              .toList()) {
        if (things.containsKey(other)) {
          add(Kind.MEMBERSHIP, id + " " + other, things.get(id).path(), Map.of(), id, other);
        }
      }
    });
  }

  private String addIdentity(String kind, String id, JsonObject identity) {
    String path = "identity/%s/name/%s".formatted(kind, text(identity, "name"));
    Map<String, String> fields = policies(identity, "policies");
    fields.put("name", (text(identity, "name") + " " + text(identity, "disabled")).strip());
    fields.put("metadata", text(identity, "metadata"));
    add(Kind.WITH_ID, id, path, fields);
    return path;
  }

  private static Map<String, String> policies(JsonObject item, String field) {
    Map<String, String> fields = new TreeMap<>();
    texts(item, field).forEach(policy -> fields.put("policy " + policy, "yes"));
    return fields;
  }

  private void add(Kind kind, String id, String path, Map<String, String> fields, String... needs) {
    Map<String, String> set = new TreeMap<>(fields);
    set.values().removeIf(String::isEmpty);
    things.put(id, new Thing(kind, id, path, set, List.of(needs)));
  }

  private JsonObject read(String path) {
    return api.get(path).data();
  }

  static Stream<String> texts(JsonObject object, String field) {
    return object.get(field) instanceof JsonArray list
        ? list.asList().stream().map(JsonElement::getAsString)
        : Stream.of();
  }

  /** Returns an empty text for a field that isn't set. */
  static String text(JsonObject object, String field) {
    JsonElement value = object.get(field);
    String text =
        value instanceof JsonPrimitive single ? single.getAsString() : String.valueOf(value);
    return Set.of("null", "0", "false", "[]", "{}").contains(text) ? "" : text;
  }
}
