package vaultsnapshot.recovery.recover.paused;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.Standbys;
import vaultsnapshot.recovery.snapshot.edit.LostMount;

/**
 * What works after the restore of a pause.
 *
 * @param problems what doesn't work yet and what to do about it, by the path of each mount and
 *     item. The list of one that works is empty
 * @param standbys the nodes that need the user's attention
 */
public record PauseCheck(Map<String, List<String>> problems, List<Standbys.Problem> standbys) {
  /** Does what the restore alone doesn't, such as unlocking users, and asks each mount and node. */
  public static PauseCheck after(VaultSession before, PausePlan plan)
      throws IOException, InterruptedException {
    VaultSession cluster = before.at(before.vault().findActiveNode(plan.target().addresses()));
    Map<String, List<String>> problems = new LinkedHashMap<>();
    List<LostMount> changed = new ArrayList<>(plan.mounts());
    for (LostMount lost : plan.mounts()) {
      problems.put(
          lost.fullPath(), RestoredMount.activate(cluster.data(lost.namespace()), lost.mount()));
    }
    for (MergedItem item : plan.items()) {
      problems.put(item.path(), item.activate(cluster.data(item.namespace())));
      changed.add(new LostMount(item.namespace(), item.mount()));
    }
    return new PauseCheck(
        problems,
        new Standbys(cluster, plan.target(), Polling.REAL_TIME)
            .check(changed.stream().distinct().toList()));
  }

  public boolean isGood() {
    return problems.values().stream().allMatch(List::isEmpty)
        && standbys.stream().noneMatch(Standbys.Problem::answers);
  }
}
