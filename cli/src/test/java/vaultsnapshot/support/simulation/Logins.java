package vaultsnapshot.support.simulation;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.simulation.Thing.Kind;

/** Logs in as the users of the simulation. */
public final class Logins {
  private Logins() {}

  /**
   * Returns the logins that don't get the entity and the policies that a view promises. It logs in
   * only with aliases that exist, so that no login creates an entity.
   */
  public static List<String> findFaults(BaoApi api, Map<String, Thing> view) {
    List<String> faults = new ArrayList<>();
    for (Thing alias : view.values()) {
      if (alias.kind() != Kind.ALIAS || !view.containsKey(alias.needs().getLast())) {
        continue;
      }
      String method = view.get(alias.needs().getLast()).path();
      String name = alias.aliasName();
      Thing entity = view.get(alias.needs().getFirst());
      if (entity.fields().get("name").endsWith(" true")
          || view.values().stream()
              .noneMatch(user -> user.path().equals(method + "users/" + name))) {
        continue;
      }
      BaoAnswer answer =
          api.withToken("")
              .call("POST", method + "login/" + name, Optional.of(Json.of("password", "secret")));
      if (!answer.isSuccess() && answer.status() == 403) {
        continue; // It is bound to another network.
      }
      JsonObject login = answer.auth();
      Set<String> policies =
          ClusterView.texts(login, "identity_policies").collect(Collectors.toSet());
      if (!ClusterView.text(login, "entity_id").equals(entity.id())
          || !policies.equals(policiesOf(entity, view))) {
        faults.add("%s logs in as %s with %s".formatted(name, login.get("entity_id"), policies));
      }
    }
    return faults;
  }

  private static Set<String> policiesOf(Thing identity, Map<String, Thing> view) {
    Set<String> policies = new TreeSet<>();
    identity.fields().keySet().stream()
        .filter(field -> field.startsWith("policy "))
        .forEach(field -> policies.add(field.substring("policy ".length())));
    groupsOf(identity, view).forEach(group -> policies.addAll(policiesOf(group, view)));
    return policies;
  }

  /** Returns the groups of which an entity or group is a direct member. */
  static Stream<Thing> groupsOf(Thing identity, Map<String, Thing> view) {
    // A group stores its entities, and its own parents.
    int own = identity.path().startsWith("identity/entity/") ? 1 : 0;
    return identity
        .linksIn(view)
        .filter(
            link -> link.kind() == Kind.MEMBERSHIP && link.needs().get(own).equals(identity.id()))
        .map(link -> view.get(link.needs().get(1 - own)))
        .filter(other -> other.path().startsWith("identity/group/"));
  }
}
