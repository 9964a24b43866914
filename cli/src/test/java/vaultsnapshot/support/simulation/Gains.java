package vaultsnapshot.support.simulation;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.simulation.Thing.Kind;

/**
 * Tries each login before and after a command, and finds the gains that its plan hasn't announced.
 */
public final class Gains {

  private static final List<String> PATHS = List.of("x", "y", "z");

  private final BaoApi api;
  private final List<String> secretIds;
  private final Map<String, Login> before;

  /**
   * What a login gets.
   *
   * @param rights the paths that it may read, and an empty text for the login itself
   * @param causes the IDs of all that decides about its rights
   */
  private record Login(Set<String> rights, Set<String> causes) {}

  /** Tries the logins before the command. It leaves the cluster as it is. */
  public Gains(BaoApi api, Map<String, Thing> now, List<String> secretIds) {
    this.api = api;
    this.secretIds = secretIds;
    this.before = tryAll(now);
  }

  /**
   * Returns the gains that no plan marks as an access change.
   *
   * @param earlier the views from which the plan has its paths
   */
  public List<String> findFaults(
      List<JsonPlan> plans, List<Map<String, Thing>> earlier, Map<String, Thing> after) {
    Set<String> lines =
        plans.stream().flatMap(plan -> plan.flagged("access").stream()).collect(Collectors.toSet());
    List<String> faults = new ArrayList<>();
    tryAll(after)
        .forEach((name, login) -> {
          Login old = before.getOrDefault(name, new Login(Set.of(), Set.of()));
          Set<String> causes =
              Stream.concat(old.causes().stream(), login.causes().stream())
                  .flatMap(cause ->
                      Stream.concat(
                          Stream.of(cause),
                          Stream.concat(earlier.stream(), Stream.of(after))
                              .filter(view -> view.containsKey(cause))
                              .map(view -> view.get(cause).path())))
                  .collect(Collectors.toSet());
          if (!old.rights().containsAll(login.rights()) && Collections.disjoint(causes, lines)) {
            faults.add(
                "%s gains %s, and the plan has none of %s".formatted(name, login.rights(), causes));
          }
        });
    return faults;
  }

  /** Returns them by their credentials. Those that fail have no rights. */
  private Map<String, Login> tryAll(Map<String, Thing> view) {
    Map<String, Login> logins = new TreeMap<>();
    Map<String, JsonObject> mounts = ClusterView.mounts(api);
    for (Thing thing : view.values()) {
      if (!thing.path().matches("auth/[^/]+/(role|users)/.+")) {
        continue;
      }
      String method = view.get(thing.needs().getFirst()).path();
      String accessor = ClusterView.text(mounts.get(method), "accessor");
      if (thing.kind() == Kind.NAMED) {
        String name = thing.path().replaceFirst(".*/", "");
        logins.put(
            thing.path(),
            logIn(
                view,
                thing,
                method + "login/" + name,
                Json.of("password", "secret"),
                accessor,
                name));
        continue;
      }
      String roleId = ClusterView.text(api.get(thing.path() + "/role-id").data(), "role_id");
      for (String secretId : Stream.concat(Stream.of(""), secretIds.stream()).toList()) {
        JsonObject body = Json.of("role_id", roleId, "secret_id", secretId);
        logins.put(
            String.join(" ", thing.path(), roleId, secretId),
            logIn(view, thing, method + "login", body, accessor, roleId));
      }
    }
    return logins;
  }

  private Login logIn(
      Map<String, Thing> view,
      Thing thing,
      String path,
      JsonObject body,
      String accessor,
      String alias) {
    Set<String> causes = new TreeSet<>(List.of(thing.id(), thing.needs().getFirst()));
    view.values().stream()
        .filter(link ->
            link.kind() == Kind.ALIAS
                && link.needs().contains(thing.needs().getFirst())
                && link.aliasName().equals(alias))
        .forEach(link -> addWithGroups(view.get(link.needs().getFirst()), view, causes));
    BaoAnswer answer = api.withToken("").call("POST", path, Optional.of(body));
    if (!answer.isSuccess()) {
      // Otherwise the failures would lock it out.
      api.post("sys/locked-users/%s/unlock/%s".formatted(accessor, alias));
      return new Login(Set.of(), causes);
    }
    JsonObject login = answer.auth();
    ClusterView.texts(login, "policies")
        .forEach(policy -> causes.add("sys/policies/acl/" + policy));
    String token = ClusterView.text(login, "client_token");
    JsonObject capabilities =
        api.post("sys/capabilities", Json.of("token", token, "paths", PATHS)).data();
    Set<String> rights = new TreeSet<>(List.of(""));
    PATHS.stream()
        .filter(each -> ClusterView.texts(capabilities, each).anyMatch("read"::equals))
        .forEach(rights::add);
    api.post("auth/token/revoke", Json.of("token", token));
    String entity = ClusterView.text(login, "entity_id");
    if (!view.containsKey(entity)) {
      api.delete("identity/entity/id/" + entity);
    }
    return new Login(rights, causes);
  }

  private static void addWithGroups(Thing identity, Map<String, Thing> view, Set<String> ids) {
    ids.add(identity.id());
    Logins.groupsOf(identity, view).forEach(group -> addWithGroups(group, view, ids));
  }
}
