package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.apply.TokenPolicies;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.vault.LogicalApi;

/**
 * The CLI's own Vault token, and the entity and groups from which it gets its policies.
 *
 * @param groupIds the entity's groups, or absent if the token has no entity or may not read it
 */
public record OperatorAccess(TokenStatus token, Optional<List<String>> groupIds) {
  /** Stands in for a root token. No write can take its access, so its details are left unknown. */
  public static final OperatorAccess NOT_AT_RISK =
      new OperatorAccess(TokenStatus.UNKNOWN, Optional.empty());

  public static OperatorAccess read(LogicalApi api) throws IOException, InterruptedException {
    TokenStatus token = api.lookUpToken();
    if (token.isRoot()) {
      return NOT_AT_RISK;
    }
    JsonObject entity =
        token.entityId().isEmpty()
            ? Json.of()
            : api.inNamespace(token.namespace())
                .readOrEmpty("identity/entity/id/" + token.entityId());
    return new OperatorAccess(
        token,
        entity.isEmpty() ? Optional.empty() : Optional.of(Json.textList(entity, "group_ids")));
  }

  public String namespace() {
    return token.namespace();
  }

  public String entityId() {
    return token.entityId();
  }

  public Set<String> policies() {
    return Policies.lowerCaseNames(token.allPolicies());
  }

  public boolean hasEntityOrGroup(String id) {
    return id.equals(entityId()) || groupIds.orElse(List.of()).contains(id);
  }

  /** If the token's groups are unknown, a group counts if it has policies, all on the token. */
  public boolean mayHaveEntityOrGroup(Identity identity) {
    if (groupIds.isPresent() || identity.isEntity()) {
      return hasEntityOrGroup(identity.id());
    }
    return !identity.policies().isEmpty()
        && Policies.lowerCaseNamesNotIn(identity.policies(), token.identityPolicies()).isEmpty();
  }

  /**
   * Reads the policies and direct parent groups of the token's entity and of each of its groups.
   * Entities and groups that the token may not read are omitted.
   */
  public TokenPolicies readPolicySources(LogicalApi api) throws IOException, InterruptedException {
    Map<String, Set<String>> policies = new HashMap<>();
    Map<String, Set<String>> parents = new HashMap<>();
    List<String> ids = new ArrayList<>(groupIds.orElse(List.of()));
    ids.add(entityId());
    for (String id : ids) {
      boolean isEntity = id.equals(entityId());
      JsonObject identity =
          api.inNamespace(namespace())
              .readOrEmpty((isEntity ? "identity/entity/id/" : "identity/group/id/") + id);
      if (!identity.isEmpty()) {
        policies.put(id, Policies.lowerCaseNames(Json.textList(identity, "policies")));
        parents.put(
            id,
            Set.copyOf(
                Json.textList(identity, isEntity ? "direct_group_ids" : "parent_group_ids")));
      }
    }
    return new TokenPolicies(token.policies(), entityId(), policies, parents);
  }
}
