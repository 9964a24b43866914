package vaultsnapshot.recovery.recover;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.recover.online.OnlinePlan;
import vaultsnapshot.recovery.recover.plan.Decision;
import vaultsnapshot.recovery.recover.plan.Findings;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.roles.RoleWrite;

/**
 * What a recovery will do with one snapshot.
 *
 * @param summary what the user reviews. The other parts are what it takes to write it
 * @param roles the API writes that replace the pause, if it would write nothing else
 * @param repairs what an earlier run left unfinished
 * @param absent the paths that the snapshot doesn't have
 */
public record RecoveryPlan(
    RecoveryRequest request,
    Plan summary,
    Findings findings,
    OnlinePlan online,
    PauseContent pause,
    Map<FullPath, RoleWrite> roles,
    List<Wanted.Repair> repairs,
    List<WantedPath> absent) {

  /**
   * Returns the items other than roles that are written through the API, by their keys in the
   * findings.
   */
  public Map<String, Difference> writes() {
    Map<String, Difference> writes = new TreeMap<>();
    findings
        .decisions()
        .forEach((key, decision) -> {
          if (decision.writes() && !findings.isInPause(key)) {
            writes.put(key, decision.difference());
          }
        });
    return writes;
  }

  public boolean needsPause() {
    return !pause.isEmpty();
  }

  /** Returns whether Vault has all that the snapshot has at the wanted paths. */
  public boolean isSame() {
    return repairs.isEmpty()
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
