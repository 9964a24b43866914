package vaultsnapshot.recovery.recover.identity;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.IdentityRouter;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.recovery.write.identity.IdentitySteps;
import vaultsnapshot.vault.LogicalApi;

/**
 * The planned writes to the entities and groups of one namespace.
 *
 * @param idsByDraftKey the IDs that each entry of the {@link PlanDraft} covers. An entry's key is
 *     its full path, with a suffix only if two entries share that path
 * @param snapshotForPause a fresh snapshot of the cluster; empty if only the API can write these
 */
public record PlannedIdentities(
    NamespacedMount mount,
    IdentityStore currentIdentities,
    List<WantedWrite.EntityOrGroup> writes,
    Map<String, Set<String>> idsByDraftKey,
    Optional<SnapshotMounts> snapshotForPause) {

  public boolean needsPause() {
    return writes.stream().anyMatch(IdentityRouter::needsPause);
  }

  public boolean isAssignedToPause(PlanDraft draft) {
    return idsByDraftKey.keySet().stream().anyMatch(draft::isAssignedToPause);
  }

  /** Assigns the writes to the pause instead of the API, unless they can't be made in a pause. */
  public void assignToPause(PlanDraft draft, SnapshotMounts oldMounts) throws IOException {
    if (snapshotForPause.isEmpty() || isAssignedToPause(draft)) {
      return;
    }
    // Entities and groups refer to each other, so all their storage records are attached to the
    // first decision that writes something.
    IdentityRouter router =
        new IdentityRouter(
            oldMounts, snapshotForPause.get(), List.copyOf(writes), /* writesAllInPause= */ true);
    PauseContent content = PauseContent.join(writes.stream().map(router::pauseContentOf).toList());
    for (String draftKey : idsByDraftKey.keySet().stream().filter(draft::willWrite).toList()) {
      draft.assignToPause(draftKey, content, /* isWritableByApi= */ true);
      content = PauseContent.NOTHING;
    }
  }

  /** Call this only if the writes aren't assigned to the pause. */
  public List<WriteStep> apiSteps(
      Map<String, PlannedChange> changesByDraftKey, OperatorAccess operator, LogicalApi api) {
    Map<String, List<PlannedChange>> changesById = new HashMap<>();
    idsByDraftKey.forEach((draftKey, ids) -> {
      PlannedChange change = changesByDraftKey.get(draftKey);
      if (change != null) {
        ids.forEach(id -> changesById.computeIfAbsent(id, _ -> new ArrayList<>()).add(change));
      }
    });
    return new IdentitySteps(
            mount,
            currentIdentities,
            writes,
            changesById,
            /* isPathRewritten= */ path -> changesByDraftKey.containsKey(path.text()),
            operator,
            () -> api)
        .build();
  }
}
