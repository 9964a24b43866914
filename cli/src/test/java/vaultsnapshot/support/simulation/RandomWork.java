package vaultsnapshot.support.simulation;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Changes a cluster at random. Accidents and later work are the same steps. There are few names,
 * and a round has few topics, so that both often hit the same items.
 */
public final class RandomWork {
  /** An engine at this path is left alone. */
  public static final String RESERVED_ENGINE = "colleagues";

  private static final Map<String, String> MOUNTS =
      new TreeMap<>(
          Map.of(
              "plain/", "kv1",
              "secret/", "kv2",
              "transit/", "transit",
              "pki/", "pki",
              "auth/approle/", "approle",
              "auth/userpass/", "userpass"));
  private static final List<String> SECRETS = List.of("app", "app/db", "config");
  private static final List<String> PEOPLE = List.of("ann", "bob", "cy");
  private static final List<String> GROUPS = List.of("admins", "dev", "ops");
  private static final List<String> TWO = List.of("one", "two");

  private final BaoApi api;
  private final Random random;
  private final List<String> log = new ArrayList<>();
  private final List<Runnable> topics;
  private final List<String> secretIds = new ArrayList<>();

  public RandomWork(BaoApi api, long seed) {
    this.api = api;
    // Neighbouring seeds would begin with nearly the same numbers.
    this.random = new Random(new SplittableRandom(seed).nextLong());
    List<List<Runnable>> all =
        new ArrayList<>(
            List.of(
                List.of(this::changeSecret, this::changeSecret, this::changePolicy),
                List.of(this::changeAppRole, this::changeUser),
                List.of(this::changeEntity, this::changeGroup, this::changeGroup),
                List.of(this::changeEntity, this::changeAlias, this::logIn),
                List.of(this::changeTransitKey, this::changePki),
                List.of(this::changeEngine, this::changeEngine, this::changeQuota)));
    Collections.shuffle(all, random);
    this.topics = all.stream().limit(2).flatMap(List::stream).toList();
  }

  public void note(String text) {
    log.add("# " + text);
  }

  public <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Removes what an earlier round has left, and builds a small cluster. */
  public void build() {
    ClusterView.mounts(api).keySet().forEach(this::disable);
    for (String folder :
        List.of("identity/group/id", "identity/entity/id", "sys/quotas/rate-limit")) {
      api.list(folder).forEach(name -> delete(folder + "/" + name));
    }
    MOUNTS.forEach(this::enable);
    for (String name : SECRETS) {
      write("plain/" + name, "{'a':'%s'}", word());
      write("secret/data/" + name, "{'data':{'a':'%s'}}", word());
    }
    write("secret/metadata/planned", "{'custom_metadata':{'a':'x'}}");
    List.of("p1", "p2").forEach(this::writePolicy);
    write(
        "sys/policies/acl/admin",
        "{'policy':'path \"x\" { capabilities = [\"read\"] } path \"y\" { capabilities = [\"read\"] }'}");
    for (String name : TWO) {
      write("auth/approle/role/" + name, "{'token_policies':'%s'}", policies());
      createSecretId("auth/approle/role/" + name);
      write("transit/keys/" + name, "{}");
      // Without a CA, Vault would store the role in another form, which its API doesn't show.
      generateCa("pki/", name);
      write("pki/roles/" + name, "{'allowed_domains':'%s'}", word());
      write(
          "sys/quotas/rate-limit/" + name,
          "{'rate':900,'path':'%s'}",
          pick(List.copyOf(MOUNTS.keySet())));
    }
    for (String name : PEOPLE) {
      write(
          "auth/userpass/users/" + name, "{'password':'secret','token_policies':'%s'}", policies());
      write("identity/entity/name/" + name, "{'policies':'%s'}", policies());
    }
    TWO.forEach(_ -> addAlias());
    GROUPS.forEach(name ->
        write(
            "identity/group/name/" + name,
            "{'policies':'%s','member_entity_ids':'%s'}",
            policies(),
            someIds("entity", PEOPLE)));
    write("identity/group/name/admins", "{'member_group_ids':'%s'}", idOf("group", "ops"));
    log.clear();
  }

  public void play(int fewest, int most) {
    for (int steps = random.nextInt(fewest, most + 1); steps > 0; steps--) {
      pick(topics).run();
    }
  }

  /**
   * Deletes a mount, group, entity or role, and creates it again, as Terraform does. Returns the
   * work that someone then does in the new one.
   */
  public Runnable replaceSomething() {
    return switch (random.nextInt(4)) {
      case 0 -> replaceEngine(pick(List.of("plain/", "secret/", "transit/", "pki/")));
      case 1 -> {
        String path = "identity/group/name/" + pick(GROUPS);
        createAgain(
            path,
            "{'policies':'%s','member_entity_ids':'%s'}"
                .formatted(policies(), someIds("entity", PEOPLE)));
        yield () -> write(path, "{'member_entity_ids':'%s'}", someIds("entity", PEOPLE));
      }
      case 2 -> {
        String path = "identity/entity/name/" + pick(PEOPLE);
        createCopy("entity", path);
        yield () -> oneOf(this::addAlias, () -> write(path, "{'policies':'%s'}", policies()));
      }
      default -> {
        String path = engine("approle") + "role/" + pick(TWO);
        createAgain(path, "{'token_policies':'%s'}".formatted(policies()));
        yield () -> write(path, "{'token_policies':'%s'}", policies());
      }
    };
  }

  private Runnable replaceEngine(String path) {
    String type = MOUNTS.get(path);
    disable(engine(type));
    enable(path, type);
    fill(path, type);
    return () -> fill(path, type);
  }

  private void oneOf(Runnable... steps) {
    pick(List.of(steps)).run();
  }

  private void changeSecret() {
    String name = random.nextInt(5) == 0 ? "planned" : pick(SECRETS);
    if (random.nextBoolean()) {
      String path = engine("kv1") + name;
      oneOf(() -> write(path, "{'a':'%s'}", word()), () -> delete(path));
      return;
    }
    String engine = engine("kv2");
    Runnable put = () -> write(engine + "data/" + name, "{'data':{'a':'%s'}}", word());
    oneOf(
        put,
        put,
        () -> delete(engine + "data/" + name),
        () -> delete(engine + "metadata/" + name),
        () -> write(engine + "metadata/" + name, "{'custom_metadata':{'a':'%s'}}", word()),
        () -> write(engine + "metadata/" + name, "{'max_versions':%d}", 20 + random.nextInt(3)));
  }

  private void changePolicy() {
    String name = pick(List.of("p1", "p2"));
    oneOf(
        () -> writePolicy(name), () -> writePolicy(name), () -> delete("sys/policies/acl/" + name));
  }

  private void writePolicy(String name) {
    write(
        "sys/policies/acl/" + name,
        "{'policy':'path \"%s\" { capabilities = [\"%s\"] }'}",
        word(),
        pick(List.of("read", "read", "deny")));
  }

  private void changeAppRole() {
    String path = engine("approle") + "role/" + pick(TWO);
    oneOf(
        () -> changeLogin(path, "{}"),
        () -> changeLogin(path, "{}"),
        () ->
            oneOf(
                () -> createSecretId(path),
                () -> write(path + "/secret-id/destroy", "{'secret_id':'%s'}", pick(secretIds))),
        () ->
            write(
                path,
                "{'bind_secret_id':%b,'token_bound_cidrs':'127.0.0.0/8'}",
                random.nextBoolean()));
  }

  private void createSecretId(String role) {
    String secretId = "secret-id-" + secretIds.size();
    secretIds.add(secretId);
    write(role + "/custom-secret-id", "{'secret_id':'%s'}", secretId);
  }

  /** Returns all that any role has ever had. */
  public List<String> secretIds() {
    return List.copyOf(secretIds);
  }

  private void changeUser() {
    String path = engine("userpass") + "users/" + pick(PEOPLE.subList(0, 2));
    Runnable change = () -> changeLogin(path, "{'password':'secret'}");
    oneOf(change, change, () -> write(path + "/password", "{'password':'secret'}"));
  }

  private void changeLogin(String path, String creation) {
    oneOf(
        () -> write(path, "{'token_policies':'%s'}", policies()),
        () -> write(path, "{'policies':'%s'}", policies()),
        () -> write(path, "{'token_ttl':%d}", 600 + random.nextInt(3)),
        () -> write(path, "{'token_num_uses':%d}", 5 + random.nextInt(3)),
        () ->
            write(
                path,
                "{'token_bound_cidrs':'%s'}",
                pick(List.of("127.0.0.0/8", "127.0.0.0/9", "192.0.2.0/24"))),
        () -> delete(path),
        () -> createAgain(path, creation));
  }

  private void logIn() {
    write(engine("userpass") + "login/" + pick(PEOPLE), "{'password':'secret'}");
  }

  private void changeEntity() {
    String name = pick(PEOPLE);
    String path = "identity/entity/name/" + name;
    oneOf(
        () -> changeIdentity("entity", name, PEOPLE),
        () -> changeIdentity("entity", name, PEOPLE),
        () -> changeIdentity("entity", name, PEOPLE),
        () ->
            oneOf(
                () -> write(path, "{'disabled':%b}", random.nextBoolean()),
                () ->
                    write(
                        "identity/entity/merge",
                        "{'to_entity_id':'%s','from_entity_ids':'%s'}",
                        idOf("entity", name),
                        idOf("entity", other(PEOPLE, name)))));
  }

  private void changeGroup() {
    String name = pick(GROUPS);
    String path = "identity/group/name/" + name;
    oneOf(
        () -> changeIdentity("group", name, GROUPS),
        () -> changeIdentity("group", name, GROUPS),
        () -> write(path, "{'member_entity_ids':'%s'}", someIds("entity", PEOPLE)),
        () -> setMemberGroups(path, someIds("group", List.of(other(GROUPS, name)))));
  }

  /**
   * A server that refuses a cycle has already removed the other member groups from its storage, but
   * not from its memory. The judge sees only the memory, so both must agree again.
   */
  private void setMemberGroups(String path, String ids) {
    if (!write(path, "{'member_group_ids':'%s'}", ids).isSuccess()) {
      write(path, "{'member_group_ids':''}");
    }
  }

  private void changeIdentity(String kind, String name, List<String> names) {
    String path = "identity/%s/name/%s".formatted(kind, name);
    oneOf(
        () -> write(path, "{'policies':'%s'}", policies()),
        () -> write(path, "{'metadata':{'a':'%s'}}", word()),
        () ->
            write(
                "identity/%s/id/%s".formatted(kind, idOf(kind, name)),
                "{'name':'%s'}",
                random.nextBoolean() ? pick(names) : name + "2"),
        () -> delete(path),
        () -> createAgain(path, "{}"),
        () -> createCopy(kind, path));
  }

  /** Deletes an entity or group, and creates it again with its settings and aliases. */
  private void createCopy(String kind, String path) {
    BaoAnswer old = get(path);
    if (old.isSuccess()) {
      createAgain(
          path,
          "{'policies':%s,'metadata':%s}"
              .formatted(old.data().get("policies"), old.data().get("metadata")));
      for (JsonObject alias : Json.objects(old.data(), "aliases")) {
        write(
            "identity/entity-alias",
            "{'name':%s,'canonical_id':'%s','mount_accessor':%s}",
            alias.get("name"),
            idOf(kind, ClusterView.text(old.data(), "name")),
            alias.get("mount_accessor"));
      }
    }
  }

  private void changeAlias() {
    BaoAnswer entity = get("identity/entity/name/" + pick(PEOPLE));
    if (!entity.isSuccess() || entity.data().getAsJsonArray("aliases").isEmpty()) {
      addAlias();
      return;
    }
    JsonObject alias = entity.data().getAsJsonArray("aliases").get(0).getAsJsonObject();
    String path = "identity/entity-alias/id/" + ClusterView.text(alias, "id");
    oneOf(
        () -> delete(path),
        () -> write(path, "{'name':'%s'}", pick(PEOPLE)),
        () -> write(path, "{'canonical_id':'%s'}", idOf("entity", pick(PEOPLE))));
  }

  private void addAlias() {
    JsonObject method = ClusterView.mounts(api).getOrDefault(engine("userpass"), new JsonObject());
    String name = pick(PEOPLE);
    write(
        "identity/entity-alias",
        "{'name':'%s','canonical_id':'%s','mount_accessor':'%s'}",
        name,
        idOf("entity", name),
        ClusterView.text(method, "accessor"));
  }

  private void changeTransitKey() {
    String path = engine("transit") + "keys/" + pick(TWO);
    Runnable remove =
        () -> {
          write(path + "/config", "{'deletion_allowed':true}");
          delete(path);
        };
    oneOf(
        () -> write(path + "/rotate", "{}"),
        () -> write(path + "/config", "{'auto_rotate_period':'%dh'}", 100 + random.nextInt(3)),
        () -> write(path + "/config", "{'exportable':true}"),
        remove,
        () -> {
          remove.run();
          write(path, "{}");
        });
  }

  private void changePki() {
    String engine = engine("pki");
    String name = pick(TWO);
    oneOf(
        () ->
            write(
                engine + "roles/" + name,
                "{'allowed_domains':'x','ttl':%d}",
                600 + random.nextInt(3)),
        () -> write(engine + "roles/" + name, "{'allowed_domains':'%s'}", word()),
        () -> delete(engine + "roles/" + name),
        () ->
            write(
                engine + "issuer/" + name,
                "{'issuer_name':'%s'}",
                pick(List.of("one", "two", "three"))),
        () -> delete(engine + "issuer/" + name),
        () -> {
          delete(engine + "issuer/" + name);
          generateCa(engine, name);
        });
  }

  private void generateCa(String engine, String name) {
    write(
        engine + "issuers/generate/root/internal",
        "{'common_name':'%s','issuer_name':'%s','key_type':'ec'}",
        name,
        name);
  }

  private void changeEngine() {
    String home = pick(List.copyOf(MOUNTS.keySet()));
    String type = MOUNTS.get(home);
    String path = engine(type);
    boolean isLogin = home.startsWith("auth/");
    String tune = (isLogin ? "sys/" : "sys/mounts/") + path + "tune";
    List<String> places =
        isLogin ? List.of("auth/moved/", "auth/approle/", home) : List.of("moved/", "plain/", home);
    oneOf(
        () ->
            write(
                tune,
                pick(
                    List.of(
                        "{'description':'%d'}",
                        "{'default_lease_ttl':'%ds'}", "{'audit_non_hmac_request_keys':'k%d'}")),
                600 + random.nextInt(3)),
        () -> move(path, pick(places)),
        () -> move(path, places.getFirst()),
        () -> disable(path),
        () -> {
          disable(path);
          enable(home, type);
          oneOf(() -> {}, () -> fill(home, type));
        });
  }

  private void fill(String path, String type) {
    switch (type) {
      case "kv1" -> write(path + "app/db", "{'a':'%s'}", word());
      case "kv2" -> write(path + "data/app/db", "{'data':{'a':'%s'}}", word());
      case "transit" -> write(path + "keys/one", "{}");
      case "pki" -> write(path + "roles/one", "{}");
      case "approle" -> write(path + "role/one", "{}");
      default -> write(path + "users/ann", "{'password':'secret'}");
    }
  }

  private void changeQuota() {
    String path = "sys/quotas/rate-limit/" + pick(TWO);
    BaoAnswer quota = get(path);
    String limited = quota.isSuccess() ? ClusterView.text(quota.data(), "path") : engine("kv1");
    oneOf(
        () -> write(path, "{'rate':%d,'path':'%s'}", 900 + random.nextInt(3), limited),
        () -> write(path, "{'rate':900,'path':'%s'}", engine(pick(List.copyOf(MOUNTS.values())))),
        () -> delete(path));
  }

  private void enable(String path, String type) {
    String options =
        type.startsWith("kv")
            ? "'kv','options':{'version':'%s'}".formatted(type.substring(2))
            : "'" + type + "'";
    if (write(mountPath(path), "{'type':%s}", options).isSuccess() && type.equals("kv2")) {
      Waiting.until("KV v2", Duration.ofSeconds(30), () -> get(path + "config").isSuccess());
    }
  }

  public void disable(String path) {
    delete(mountPath(path));
  }

  private static String mountPath(String path) {
    return (path.startsWith("auth/") ? "sys/" : "sys/mounts/") + path.replaceFirst("/$", "");
  }

  private void move(String from, String to) {
    BaoAnswer started = write("sys/remount", "{'from':'%s','to':'%s'}", from, to);
    if (started.isSuccess()) {
      String status = "sys/remount/status/" + ClusterView.text(started.data(), "migration_id");
      Waiting.until(
          "the move",
          Duration.ofSeconds(30),
          () -> !get(status).body().toString().contains("in-progress"));
    }
  }

  /** Returns the path of an engine of this type, or one at which there is none. */
  private String engine(String type) {
    List<String> paths =
        ClusterView.mounts(api).entrySet().stream()
            .filter(mount -> ClusterView.typeOf(mount.getValue()).equals(type))
            .map(Map.Entry::getKey)
            .filter(path -> !path.equals(RESERVED_ENGINE + "/"))
            .toList();
    return paths.isEmpty() ? "none/" : pick(paths);
  }

  private String idOf(String kind, String name) {
    BaoAnswer found = get("identity/%s/name/%s".formatted(kind, name));
    return found.isSuccess() ? ClusterView.text(found.data(), "id") : "none";
  }

  private String someIds(String kind, List<String> names) {
    return names.stream()
        .filter(_ -> random.nextInt(3) > 0)
        .map(name -> idOf(kind, name))
        .filter(id -> !id.equals("none"))
        .collect(Collectors.joining(","));
  }

  private String other(List<String> names, String name) {
    return pick(names.stream().filter(each -> !each.equals(name)).toList());
  }

  private String policies() {
    return Stream.of("p1", "p2", "admin")
        .filter(_ -> random.nextBoolean())
        .collect(Collectors.joining(","));
  }

  /** There are few values, so that later work sometimes repairs a thing by hand. */
  private String word() {
    return pick(List.of("x", "y", "z"));
  }

  private void createAgain(String path, String body) {
    delete(path);
    write(path, body);
  }

  private BaoAnswer get(String path) {
    return api.call("GET", path, Optional.empty());
  }

  private void delete(String path) {
    send("DELETE", path, "{}");
  }

  @SuppressWarnings("AnnotateFormatMethod") // Some callers choose the text at random.
  private BaoAnswer write(String path, String body, Object... values) {
    return send("POST", path, body.formatted(values));
  }

  /** The server refuses many steps, such as those for an item that is gone. They don't count. */
  private BaoAnswer send(String method, String path, String body) {
    BaoAnswer answer =
        api.call(method, path, Optional.of(JsonParser.parseString(body).getAsJsonObject()));
    if (answer.isSuccess()) {
      log.add(method + " " + path + " " + body);
    }
    return answer;
  }

  /** Returns the command that repeats a round, and all steps so far. */
  public String story(String test, long seed) {
    return "To repeat it: ./test %s -Dseed=%d -Drounds=1 -Dproduct=%s%n%s%n"
        .formatted(
            test, seed, Product.chosen().name().toLowerCase(Locale.ROOT), String.join("\n", log));
  }
}
