package vaultsnapshot.cli.recover.failures;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.BaoAnswer;

/**
 * An incident with writes for every phase, in which a wrong order opens access or destroys KV
 * versions. It observes the cluster only through Vault's API.
 */
final class MixedIncident implements AutoCloseable {
  private static final List<String> USERS =
      List.of("ann", "bob", "carol", "dave", "erin", "web", "job");
  private static final List<String> MOUNTS =
      List.of("kv", "limits", "expiring", "moved", "disabled", "transit", "pki");

  private final OperatedCluster vault;
  private final Map<String, String> ids = new HashMap<>();
  private final Map<String, Supplier<String>> views = new TreeMap<>();
  private final Map<String, String> oldTokens = new HashMap<>();
  private final String accessor;
  private final List<String> command = new ArrayList<>();
  final Map<String, String> wanted;
  final Map<String, String> damaged;

  enum Kind {
    UNDO,
    RECOVER,
    /**
     * Deletions that {@code recover} repairs with new IDs. Beside a role, they would need a pause.
     */
    RECREATE
  }

  MixedIncident(OperatedCluster vault, Kind kind) {
    this.vault = vault;
    accessor = vault.enable("auth/apps", "approle");
    setUpAccess();
    setUpData();
    wanted = items();
    String before = vault.snapshot();
    if (kind == Kind.RECREATE) {
      vault.delete(
          "identity/entity/name/grace",
          "identity/group/name/readers",
          "sys/mounts/disabled",
          "pki/root");
      policy("widened", "a", "everything");
    } else {
      damageAccess();
      damageData();
    }
    if (kind == Kind.UNDO) {
      vault.write("expiring/config", "{'delete_version_after':'1h'}");
      vault.write("expiring/data/new", "{'data':{'a':'1'}}");
      command.addAll(List.of("undo", before, vault.snapshot()));
    } else {

      command.addAll(
          List.of(
              "recover",
              "--snapshot",
              before,
              "--overwrite",
              "auth/apps/",
              "identity/entity/",
              "identity/group/",
              "sys/policies/acl/",
              "sys/quotas/rate-limit/"));
      MOUNTS.forEach(mount -> command.add(mount + "/"));
    }
    damaged = items();
    USERS.forEach(user -> logIn(user).ifPresent(token -> oldTokens.put(user, token)));
  }

  private void setUpAccess() {
    policy("widened", "a");
    policy("narrowed", "b", "admin");
    for (String user : Stream.concat(USERS.stream(), Stream.of("frank", "grace")).toList()) {
      vault.write(
          "auth/apps/role/" + user,
          "{'role_id':'%s','bind_secret_id':false,'token_bound_cidrs':'127.0.0.0/8'}",
          user);
      ids.put(user, vault.identity("entity", user, "{}"));
      vault.alias(ids.get(user), accessor, user);
      view("auth/apps/role/" + user, "token_policies", "token_ttl");
      views.put("identity/entity/name/" + user, () -> entity(user));
    }
    vault.write("auth/apps/role/web", "{'token_policies':'widened'}");
    vault.identity("entity", "dave", "{'policies':'narrowed','disabled':true}");
    vault.identity("entity", "erin", "{'policies':'widened'}");
    ids.put(
        "readers",
        vault.identity(
            "group",
            "readers",
            "{'policies':'widened','member_entity_ids':'%s,%s'}",
            ids.get("ann"),
            ids.get("grace")));
    ids.put("ops", vault.identity("group", "ops", "{'policies':'narrowed'}"));
    Stream.of("readers", "ops")
        .forEach(group ->
            views.put(
                "identity/group/name/" + group,
                () ->
                    vault.has("identity/group/name/" + group)
                        ? members(group).toString()
                        : "missing"));
    Stream.of("widened", "narrowed")
        .forEach(policy -> view("sys/policies/acl/" + policy, "policy"));
    view("sys/auth/apps/tune", "max_lease_ttl");
  }

  private void damageAccess() {
    policy("widened", "a", "everything");
    vault.write("auth/apps/role/web", "{'token_policies':[]}");
    vault.identity(
        "group", "readers", "{'member_entity_ids':'%s,%s'}", ids.get("frank"), ids.get("grace"));
    vault.identity("entity", "erin", "{'disabled':true}");

    policy("narrowed", "b");
    vault.identity("group", "ops", "{'member_entity_ids':'%s'}", ids.get("bob"));
    vault.identity("entity", "carol", "{'policies':'narrowed','metadata':{'team':'b'}}");
    vault.write("identity/entity/id/" + ids.get("dave"), "{'disabled':false,'name':'david'}");
    vault.write("auth/apps/role/job", "{'token_policies':'narrowed'}");
    vault.alias(ids.get("frank"), vault.read("sys/auth/token", "accessor"), "intruder");
    vault.write("sys/auth/apps/tune", "{'max_lease_ttl':3600}");
  }

  private void setUpData() {
    Stream.of("kv", "limits", "expiring", "disabled").forEach(mount -> vault.enable(mount, "kv2"));
    Stream.of("transit", "pki").forEach(mount -> vault.enable(mount, mount));
    vault.enable("moved", "kv1");
    vault.write("moved/a", "{'a':'1'}");
    for (String mount : List.of("limits", "expiring", "disabled")) {
      vault.write(mount + "/config", "{'max_versions':20}");
      // A mount that is enabled again starts with the defaults.
      views.put(
          mount + "/config",
          () ->
              fields(mount + "/config", "max_versions", "delete_version_after")
                  .replace("missing", "[0, \"0s\"]"));
    }
    for (String secret :
        List.of("kv/limited", "kv/erased", "limits/a", "expiring/a", "disabled/a")) {
      String data = secret.replace("/", "/data/");
      IntStream.rangeClosed(1, 5)
          .forEach(version -> vault.write(data, "{'data':{'a':'%d'}}", version));
      views.put(
          secret,
          () ->
              fields(data, "data")
                  + fields(secret.replace("/", "/metadata/"), "max_versions", "custom_metadata"));
    }
    vault.write("kv/metadata/erased", "{'custom_metadata':{'team':'a'}}");
    vault.write("transit/keys/a", "{}");
    vault.write("transit/keys/a/config", "{'deletion_allowed':true}");
    vault.write(
        "pki/root/generate/internal",
        "{'common_name':'ca','issuer_name':'ca','key_name':'ca','key_type':'ec'}");
    vault.write("pki/roles/a", "{}");
    vault.write("sys/quotas/rate-limit/a", "{'path':'transit/','rate':1000}");
    view("transit/keys/a", "keys");
    view("pki/roles/a", "allow_any_name");
    view("sys/quotas/rate-limit/a", "rate");
    views.put(
        "pki/issuer/ca",
        () ->
            vault.admin().list("pki/issuers").size()
                + fields("pki/issuer/ca", "certificate")
                + fields("pki/key/ca", "key_name"));
    views.put("pki/config/issuers", () -> fields("pki/issuer/default", "certificate"));
    views.put(
        "expiring/new",
        () ->
            String.valueOf(
                fields("expiring/metadata/new", "versions").contains("deletion_time\":\"2")));
    Stream.of("moved/", "disabled/")
        .forEach(
            mount -> views.put(mount, () -> String.valueOf(vault.read("sys/mounts").has(mount))));
  }

  private void damageData() {
    vault.delete("kv/data/limited", "limits/data/a", "kv/metadata/erased", "transit/keys/a");
    vault.write("kv/metadata/limited", "{'max_versions':2}");
    vault.write("limits/config", "{'max_versions':2}");
    vault.write("pki/roles/a", "{'allow_any_name':true}");
    vault.write("sys/quotas/rate-limit/a", "{'path':'transit/','rate':2000}");
    vault.move("moved", "elsewhere");
  }

  private void policy(String name, String... paths) {
    String text =
        Stream.of(paths)
            .map("path \"%s\" { capabilities = [\"read\"] }"::formatted)
            .collect(Collectors.joining("\n"));
    vault.admin().post("sys/policies/acl/" + name, Json.of("policy", text));
  }

  private void view(String path, String... fields) {
    views.put(path, () -> fields(path, fields));
  }

  private String fields(String path, String... names) {
    BaoAnswer answer = vault.admin().call("GET", path, Optional.empty());
    return answer.status() != 200
        ? "missing"
        : Stream.of(names)
            .map(
                name -> String.valueOf(answer.data().get(name)).replaceAll("^(\\[]|\\{})$", "null"))
            .toList()
            .toString();
  }

  private String entity(String name) {
    String byId = "identity/entity/id/" + ids.get(name);
    String path = vault.has(byId) ? byId : "identity/entity/name/" + name;
    return !vault.has(path)
        ? "missing"
        : fields(path, "name", "disabled", "policies", "metadata")
            + Json.objects(vault.read(path), "aliases").stream()
                .map(alias -> alias.get("name").getAsString())
                .sorted()
                .toList()
            // Only gained memberships are a part of an entity's change.
            + (Set.of("ann", "grace").contains(name)
                ? Json.textList(vault.read(path), "direct_group_ids").size()
                : "");
  }

  private List<String> members(String group) {
    return Json.textList(vault.read("identity/group/name/" + group), "member_entity_ids").stream()
        .map(id -> vault.read("identity/entity/id/" + id, "name"))
        .sorted()
        .toList();
  }

  /** Returns the command that repairs it. */
  List<String> command() {
    return List.copyOf(command);
  }

  /** Returns the state of each item, by its path in a plan. */
  Map<String, String> items() {
    Map<String, String> states = new TreeMap<>();
    views.forEach((path, view) -> states.put(path, view.get()));
    return states;
  }

  boolean hasAllVersions() {
    return vault.has("kv/data/limited?version=1") && vault.has("limits/data/a?version=1");
  }

  /** Returns who may read what, after a new login and with a token from before the run. */
  Set<String> access() {
    Map<String, String> tokens = new HashMap<>();
    USERS.forEach(user -> logIn(user).ifPresent(token -> tokens.put(user, token)));
    oldTokens.forEach((user, token) -> tokens.put(user + "'s old token", token));
    List<String> paths = List.of("a", "b", "admin", "everything");
    Set<String> access = new TreeSet<>();
    tokens.forEach((holder, token) -> {
      JsonObject rights =
          vault
              .admin()
              .withToken(token)
              .call("POST", "sys/capabilities-self", Optional.of(Json.of("paths", paths)))
              .body();
      paths.stream()
          .filter(path -> Json.textList(rights, path).contains("read"))
          .forEach(path -> access.add(holder + " reads " + path));
    });
    return access;
  }

  private Optional<String> logIn(String user) {
    return Optional.of(
            vault
                .admin()
                .withToken("")
                .call("POST", "auth/apps/login", Optional.of(Json.of("role_id", user))))
        .filter(BaoAnswer::isSuccess)
        .map(login -> login.token());
  }

  /** Returns a request's path without the IDs, which differ from one incident to the next. */
  String withoutIds(String path) {
    String named = path.replace(accessor, "apps");
    for (Map.Entry<String, String> id : ids.entrySet()) {
      named = named.replace(id.getValue(), id.getKey());
    }
    return named.replaceAll("[0-9a-f-]{36}", "ID");
  }

  @Override
  public void close() {
    MOUNTS.forEach(mount -> vault.delete("sys/mounts/" + mount));
    vault.delete("sys/mounts/elsewhere", "sys/auth/apps");
    for (String kind : List.of("identity/group/id/", "identity/entity/id/")) {
      vault.admin().list(kind).forEach(id -> vault.delete(kind + id));
    }
  }
}
