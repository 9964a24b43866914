package vaultsnapshot.recovery.recover.records;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.plan.Decision;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/** Finds out whether a plan could take from the command's own token what it needs to go on. */
public final class OwnToken {
  private static final String ADVICE =
      " Then it might not be able to end the pause, or to finish. Use a root token, or create one without an entity and with a policy that this run doesn't change: vault token create -orphan -no-default-policy -policy=POLICY -ttl=1h";

  private OwnToken() {}

  /**
   * Returns why the command must not begin a pause with this token.
   *
   * @param token as {@code auth/token/lookup-self} shows it
   * @param decisions all of the run, by their complete paths
   */
  public static Optional<String> findDanger(
      JsonObject token,
      Engines older,
      Engines present,
      List<IdentityChange> changes,
      Map<String, Decision> decisions)
      throws IOException {
    Set<String> policies = new TreeSet<>(Json.texts(token, "policies"));
    boolean isRoot = policies.contains("root");
    String entityId = Json.text(token, "entity_id").orElse("");
    List<String> dangers = new ArrayList<>();
    if (!entityId.isEmpty()) {
      String folder = present.folderOf(present.owning("identity/").orElseThrow());
      IdentityStore before = IdentityStore.read(present.snapshot(), folder);
      IdentityStore after =
          before.with(changes.stream().filter(change -> change.folder().equals(folder)).toList());
      Optional<Identity> entity = before.get(entityId);
      if (entity.isPresent()) {
        policies.addAll(before.policiesOf(entity.get()));
        dangers.addAll(
            changesOfEntity(
                entity.get(),
                before,
                after,
                isRoot,
                present.namespace("").orElseThrow().policies()));
      }
    }
    for (String policy : isRoot ? Set.<String>of() : policies) {
      Decision decision = decisions.get("sys/policies/acl/" + policy);
      if (decision != null && decision.action() == Decision.Action.REPLACE) {
        dangers.add("change its policy " + policy);
      }
    }
    // Moving a login method revokes its tokens.
    Optional<Engine> method = present.owning(Json.text(token, "path").orElse(""));
    if (method.isPresent()) {
      // It is moved back to its old path, or gives way to the one that had its path.
      String oldPath = older.byUuid(method.get().uuid()).orElse(method.get()).fullPath();
      if (decisions.containsKey(oldPath) && decisions.get(oldPath).writes()) {
        dangers.add("move or replace its login method " + method.get().fullPath());
      }
    }
    return dangers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Printable.line(
                "For your own token, this run would "
                    + String.join(", and ", dangers)
                    + "."
                    + ADVICE));
  }

  private static List<String> changesOfEntity(
      Identity entity,
      IdentityStore before,
      IdentityStore after,
      boolean isRoot,
      Map<String, JsonObject> texts) {
    Optional<Identity> changed = after.get(entity.id());
    if (changed.isEmpty() || changed.get().isDisabled()) {
      return List.of("remove or disable its entity " + entity.name());
    }
    if (isRoot) {
      return List.of();
    }
    // Templates in policies can use each of its fields.
    if (!changed.get().compareWithLater(entity).settings().isEmpty()) {
      return List.of("change its entity " + entity.name());
    }
    Set<String> policiesNow = before.policiesOf(entity);
    Set<String> policiesLater = after.policiesOf(changed.get());
    List<String> dangers = new ArrayList<>();
    for (String policy : policiesNow) {
      if (!policiesLater.contains(policy)) {
        dangers.add("take away the policy %s, which it has through a group".formatted(policy));
      }
    }
    for (String policy : policiesLater) {
      if (!policiesNow.contains(policy)
          && texts.getOrDefault(policy, Json.of()).toString().contains("deny")) {
        dangers.add("give it the policy %s, which denies something".formatted(policy));
      }
    }
    return dangers;
  }
}
