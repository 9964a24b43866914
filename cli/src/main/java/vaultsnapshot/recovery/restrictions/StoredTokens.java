package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** The policies of a namespace's service tokens in a snapshot. Vault doesn't store batch tokens. */
record StoredTokens(Map<String, Set<PolicyName>> policiesByEntityId) {
  /** Returns empty if a token's record is damaged, which shouldn't fail the whole recovery. */
  static Optional<StoredTokens> read(SnapshotMounts mounts, String namespace) throws IOException {
    Map<String, Set<PolicyName>> policies = new HashMap<>();
    String prefix = mounts.storagePrefixOf(mounts.systemMount(namespace)) + "token/id/";
    try {
      mounts
          .snapshot()
          .scan(
              List.of(prefix),
              (_, content) -> {
                JsonObject token = StoredJson.parse(prefix, content.read());
                Json.text(token, "entity_id")
                    .ifPresent(id ->
                        policies
                            .computeIfAbsent(id, _ -> new HashSet<>())
                            .addAll(PolicyName.setOf(Json.textList(token, "policies"))));
              });
    } catch (ExplainedException unreadableRecord) {
      return Optional.empty();
    }
    return Optional.of(new StoredTokens(policies));
  }

  Set<PolicyName> policiesOf(Identity entity) {
    return policiesByEntityId.getOrDefault(entity.id(), Set.of());
  }
}
