package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/** Finds the ACL policies that have a {@code deny} rule. Losing one can open access. */
public record DenyPolicies(Set<FullPath> paths) {
  static final DenyPolicies NONE = new DenyPolicies(Set.of());

  /** Judges the policies as they will be after the writes, which a second merge would see too. */
  static DenyPolicies afterWrites(MergeResult mergeResult, ClusterState current) {
    Map<String, StoredItem> items = new HashMap<>(current.items());
    for (WantedWrite write : mergeResult.wantedWrites()) {
      if (write instanceof WantedWrite.OrdinaryItem item) {
        item.wanted().ifPresent(wanted -> items.put(wanted.id(), wanted));
      }
    }
    return new DenyPolicies(
        items.values().stream()
            .filter(item -> PolicyText.of(item.fields()).hasDeny())
            .map(item -> new FullPath(item.path()))
            .collect(Collectors.toSet()));
  }

  /** Returns those of these policies that have a {@code deny} rule in a snapshot's namespace. */
  public static Set<PolicyName> readWithDenyRule(Set<PolicyName> names, NamespaceReader namespace)
      throws IOException {
    Map<String, JsonObject> stored = names.isEmpty() ? Map.of() : namespace.readPolicies(names);
    return PolicyName.setOf(
        stored.entrySet().stream()
            .filter(policy -> PolicyText.of(policy.getValue()).hasDeny())
            .map(Map.Entry::getKey)
            .toList());
  }

  boolean contains(NamespacedMount mount, PolicyName policy) {
    return paths.contains(policy.pathIn(mount.namespace()));
  }
}
