package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;

/**
 * Where the command's own token gets its rights from.
 *
 * @param policies all of them, or none for a root token
 * @param groups the IDs of its entity's groups, as far as the token may read them
 */
public record OwnAccess(
    String namespace, String entityId, Set<String> policies, Set<String> groups) {
  public static final OwnAccess NONE = new OwnAccess("", "", Set.of(), Set.of());

  public static OwnAccess read(DataApi api) throws IOException, InterruptedException {
    JsonObject token = api.readIfAllowed("auth/token/lookup-self");
    Set<String> policies = new HashSet<>(Json.texts(token, "policies"));
    if (policies.contains("root")) {
      return NONE;
    }
    policies.addAll(Json.texts(token, "identity_policies"));
    String namespace = Json.text(token, "namespace_path").orElse("").replaceFirst("/$", "");
    String id = Json.text(token, "entity_id").orElse("");
    JsonObject entity =
        id.isEmpty() ? Json.of() : api.in(namespace).readIfAllowed("identity/entity/id/" + id);
    return new OwnAccess(namespace, id, policies, Set.copyOf(Json.texts(entity, "group_ids")));
  }

  /** Returns whether this is the ID of the token's entity, or of one of its groups. */
  public boolean includes(String id) {
    return id.equals(entityId) || groups.contains(id);
  }
}
