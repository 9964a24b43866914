package vaultsnapshot.recovery.recover;

import java.util.List;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * What a recovery will do with one snapshot.
 *
 * @param absent the paths that the snapshot doesn't have
 * @param matching of several paths, the typed ones at which the cluster matches the snapshot
 */
public record RecoveryPlan(
    WritePlan writes,
    Findings findings,
    List<WantedPath> absent,
    List<WantedPath> matching,
    ComparedPaths coverage) {

  /**
   * Returns whether it has items that never need a pause by themselves, other than roles and
   * repairs.
   */
  public boolean hasApiItems() {
    return findings.pauseReplacesApi()
        || findings.decisions().keySet().stream()
            .anyMatch(key -> findings.writes(key) && !findings.isInPause(key));
  }

  /** Returns whether it needs a pause, or writes roles instead of one. */
  public boolean hasRecords() {
    return !findings.pause().isEmpty();
  }

  public boolean needsPause() {
    return !writes.pause().isEmpty();
  }

  /** Returns whether Vault has all that the snapshot has at the wanted paths. */
  public boolean isSame() {
    return writes.plan().changes().isEmpty()
        && findings.decisions().values().stream()
            .allMatch(decision ->
                decision.action() == Decision.Action.NONE
                    || decision.action() == Decision.Action.EXPIRES);
  }

  /** Returns whether a typed item is refused only because overwriting isn't allowed. */
  public boolean needsOverwrite() {
    return findings.decisions().values().stream()
        .anyMatch(decision -> decision.difference().has(Problem.NEEDS_OVERWRITE));
  }

  /** Returns the items that get new IDs, which a pause would avoid. */
  public List<FullPath> withNewIds() {
    return findings.decisions().entrySet().stream()
        .filter(each ->
            each.getValue().action() != Decision.Action.KEEP
                && each.getValue().difference().marks().contains(Difference.Mark.NEW_ID))
        .map(each -> Findings.pathOf(each.getKey()))
        .toList();
  }
}
