package vaultsnapshot.recovery.undo.plan;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.write.OwnToken;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.pause.RestoredMount;

/**
 * Finds what keeps a whole run from finishing. Then nothing is written, because half an undo can be
 * worse than none.
 *
 * @param namespace the one in which the user types paths
 */
record Obstacles(PresentCluster cluster, String namespace) {
  private static final String TOKEN = "Your token";

  /** Returns what to do about each, by its path or subject. */
  Map<String, String> find(List<PlannedWrite> writes, PauseContent pause)
      throws IOException, InterruptedException {
    Map<String, String> obstacles = new TreeMap<>();
    for (PlannedWrite write : writes) {
      for (Engine engine : write.inPause().engines()) {
        List<String> reasons =
            new ArrayList<>(
                MountConflicts.find(cluster.engines(), engine, pause.movedAside().keySet())
                    .obstacles());
        RestoredMount.findMissingPlugin(cluster.target().plugins(), engine.mount())
            .ifPresent(reasons::add);
        if (!reasons.isEmpty()) {
          obstacles.put(write.path().typedIn(namespace), String.join("\n", reasons));
        }
      }
    }
    if (!writes.isEmpty()) {
      findProblemOfToken(writes, !pause.isEmpty())
          .ifPresent(problem -> obstacles.put(TOKEN, problem));
    }
    return obstacles;
  }

  private Optional<String> findProblemOfToken(List<PlannedWrite> writes, boolean pauses)
      throws IOException, InterruptedException {
    List<IdentityChange> identities = new ArrayList<>();
    Set<FullPath> replaced = new HashSet<>();
    Set<String> revoking = new HashSet<>();
    for (PlannedWrite write : writes) {
      switch (write.wanted()) {
        case Wanted.EntityOrGroup each ->
            identities.add(
                new IdentityChange(
                    "", each.engine().folder(), each.item().id(), each.expected(), each.wanted()));
        case Wanted.Item item when item.expected().isPresent() -> replaced.add(write.path());
        case Wanted.Move move -> revoking.add(move.expected().uuid());
        case Wanted.WholeEngine engine ->
            engine.successor().ifPresent(successor -> revoking.add(successor.uuid()));
        default -> {}
      }
    }
    JsonObject token = cluster.session().data("").read("auth/token/lookup-self").orElse(Json.of());
    OwnToken own =
        new OwnToken(
            token, cluster.engines(), identities, method -> revoking.contains(method.uuid()));
    if (!pauses) {
      return own.findRevocation();
    }
    try {
      ClientPause.checkToken(cluster.session(), cluster.limits());
    } catch (ExplainedException unfit) {
      return Optional.of(Failures.message(unfit));
    }
    return own.findDanger(policy -> replaced.contains(new FullPath("sys/policies/acl/" + policy)));
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return "obstacles";
  }
}
