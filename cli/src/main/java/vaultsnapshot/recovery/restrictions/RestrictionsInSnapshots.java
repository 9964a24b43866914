package vaultsnapshot.recovery.restrictions;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/** Tells whether any of several snapshots restricts a policy's holders, an entity or a group. */
public final class RestrictionsInSnapshots {
  private final Map<SnapshotMounts, StoredRestrictions> snapshots = new LinkedHashMap<>();

  public RestrictionsInSnapshots(List<SnapshotMounts> mountTables) {
    mountTables.forEach(mounts -> snapshots.put(mounts, new StoredRestrictions(mounts)));
  }

  public boolean anyDenies(String namespace, Collection<PolicyName> policies) throws IOException {
    for (StoredRestrictions stored : snapshots.values()) {
      for (PolicyName policy : policies) {
        if (stored.findPolicy(namespace, policy).filter(PolicyText::hasDeny).isPresent()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether an MFA enforcement of any namespace lists one of these entities or groups. */
  public boolean anyNeedsMfa(Collection<Identity> identities) throws IOException {
    for (Map.Entry<SnapshotMounts, StoredRestrictions> each : snapshots.entrySet()) {
      for (String namespace : each.getKey().namespacePaths()) {
        if (each.getValue().enforcementsIn(namespace).stream()
            .anyMatch(enforcement -> identities.stream().anyMatch(enforcement::lists))) {
          return true;
        }
      }
    }
    return false;
  }
}
