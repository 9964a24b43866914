package vaultsnapshot.recovery.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.mounts.AuthMethodKind;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Counts the users, roles, entities and groups that have each policy of a namespace. It is
 * thread-safe, because {@code LivePolicyHolders} fills it from parallel API reads.
 */
public final class PolicyHolders {
  private final Map<PolicyName, Map<String, Integer>> kindCountsByPolicy = new HashMap<>();

  private Optional<AccessChange.IncompleteReason> incompleteReason = Optional.empty();

  PolicyHolders() {}

  /** Counts who has each policy of a namespace, using a fresh snapshot of the running cluster. */
  public static PolicyHolders countIn(SnapshotMounts currentMounts, String namespace)
      throws IOException {
    PolicyHolders holders = new PolicyHolders();
    if (currentMounts.namespace(namespace).isEmpty()) {
      return holders;
    }
    List<String> prefixes =
        new ArrayList<>(
            List.of(
                currentMounts.storagePrefixOf(currentMounts.systemMount(namespace))
                    + "token/roles/"));
    for (NamespacedMount mount : currentMounts.all()) {
      if (mount.namespace().equals(namespace) && mount.tableEntry().isAuthMethod()) {
        prefixes.add(currentMounts.storagePrefixOf(mount));
      } else if (mount.namespace().equals(namespace)
          && mount.tableEntry().baseType().equals("identity")) {
        IdentityStore.read(currentMounts.snapshot(), currentMounts.storagePrefixOf(mount))
            .all()
            .forEach(identity -> holders.add(identity.namePath(), identity.settings()));
      }
    }

    ItemScan.visit(
        currentMounts.snapshot(),
        prefixes,
        (parsedKey, content) -> {
          if (parsedKey.type().format().isPlainJson()
              || parsedKey.type().format() == RecordType.RecordFormat.UNKNOWN) {
            Json.parseObject(new String(content.read(), UTF_8))
                .ifPresent(fields -> holders.add(parsedKey.relativePath(), fields));
          }
        });
    return holders;
  }

  /** Counts a holder, whose name is its path below its auth method or {@code identity/}. */
  synchronized void add(String name, JsonObject fields) {
    AuthMethodKind.policiesIn(fields)
        .forEach(policy ->
            kindCountsByPolicy
                .computeIfAbsent(policy, _ -> new TreeMap<>())
                .merge(kindOf(name), 1, Integer::sum));
  }

  /** Takes the kind from the first segment, as in {@code users/bob} or {@code map/teams/dev}. */
  private static String kindOf(String name) {
    return switch (name.replaceFirst("^map/", "").replaceFirst("(?s)s?/.*", "")) {
      case "user" -> "user";
      case "entity" -> "entity";
      case "group", "team" -> "group";
      case "config" -> "auth method";
      default -> "role";
    };
  }

  synchronized void markIncomplete(AccessChange.IncompleteReason reason) {
    incompleteReason = Optional.of(reason);
  }

  synchronized AccessChange.HolderCounts countsOf(String policy) {
    return new AccessChange.HolderCounts(
        kindCountsByPolicy.getOrDefault(new PolicyName(policy), Map.of()),
        policy.equals("default")
            ? Optional.of(AccessChange.IncompleteReason.DEFAULT_POLICY)
            : incompleteReason);
  }
}
