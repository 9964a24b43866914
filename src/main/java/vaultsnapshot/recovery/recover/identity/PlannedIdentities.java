package vaultsnapshot.recovery.recover.identity;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.write.IdentityRecords;
import vaultsnapshot.recovery.write.api.OwnAccess;
import vaultsnapshot.recovery.write.identity.IdentitySteps;

/**
 * The writes to the entities and groups of one namespace.
 *
 * @param lines the IDs that each decision describes, by its key in the findings
 * @param fresh a snapshot of the cluster, if they can be written in a pause
 */
public record PlannedIdentities(
    NamespacedMount mount,
    IdentityStore current,
    List<Revert.EntityOrGroup> writes,
    Map<String, Set<String>> lines,
    Optional<SnapshotMounts> fresh) {

  public boolean needsPause() {
    return writes.stream().anyMatch(IdentityRecords::needsPause);
  }

  public boolean isInPause(Findings findings) {
    return lines.keySet().stream().anyMatch(findings::isInPause);
  }

  /** Moves the entities and groups into the pause, if they can be written there. */
  public void putInPause(Findings findings, SnapshotMounts older) throws IOException {
    if (fresh.isEmpty() || isInPause(findings)) {
      return;
    }
    // Identities refer to each other, so the first line of the plan carries all their records.
    IdentityRecords records = new IdentityRecords(older, fresh.get(), List.copyOf(writes), true);
    PauseContent content = PauseContent.join(writes.stream().map(records::inPause).toList());
    for (String key : lines.keySet().stream().filter(findings::writes).toList()) {
      findings.putInPause(key, content, true);
      content = PauseContent.NOTHING;
    }
  }

  /**
   * Returns the steps that write them through the API.
   *
   * @param changes by their keys in the findings
   */
  public List<WriteStep> steps(Map<String, PlannedChange> changes, OwnAccess own, DataApi api) {
    Map<String, List<PlannedChange>> byId = new HashMap<>();
    lines.forEach((key, ids) -> {
      PlannedChange change = changes.get(key);
      if (change != null) {
        ids.forEach(id -> byId.computeIfAbsent(id, _ -> new ArrayList<>()).add(change));
      }
    });
    return new IdentitySteps(
            mount, current, writes, byId, path -> changes.containsKey(path.text()), own, () -> api)
        .build();
  }
}
