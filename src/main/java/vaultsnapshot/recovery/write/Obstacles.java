package vaultsnapshot.recovery.write;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.edit.MountConflicts;
import vaultsnapshot.recovery.write.pause.LibraryAccounts;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;
import vaultsnapshot.recovery.write.pause.RestoredMount;

/**
 * Finds what keeps a whole run from finishing. Then nothing is written, because half a recovery can
 * be worse than none.
 */
public final class Obstacles {
  private Obstacles() {}

  /**
   * Returns what to do about each, by its path or subject.
   *
   * @param namespace the one in which the user types paths
   * @param isReplaced whether the run changes the item at a complete path
   */
  public static Map<String, String> find(
      PresentCluster cluster,
      PauseContent pause,
      String namespace,
      OwnToken token,
      Predicate<String> isReplaced)
      throws IOException, InterruptedException {
    Map<String, String> obstacles = new TreeMap<>();
    for (Engine engine : pause.engines()) {
      List<String> reasons =
          new ArrayList<>(
              MountConflicts.find(cluster.engines(), engine, pause.movedAside().keySet())
                  .obstacles());
      RestoredMount.findMissingPlugin(cluster.target().plugins(), engine.mount())
          .ifPresent(reasons::add);
      if (!reasons.isEmpty()) {
        obstacles.put(engine.path().typedIn(namespace), String.join("\n", reasons));
      }
    }
    new LibraryAccounts(pause, cluster.engines())
        .conflicts()
        .forEach((library, other) ->
            obstacles.put(
                library,
                "%s now manages one of this library's accounts. Remove the account there, or exclude this library."
                    .formatted(other.typedIn(namespace))));
    (pause.isEmpty() ? token.findRevocation() : findDanger(cluster, token, isReplaced))
        .ifPresent(problem -> obstacles.put("Your token", problem));
    return obstacles;
  }

  private static Optional<String> findDanger(
      PresentCluster cluster, OwnToken token, Predicate<String> isReplaced)
      throws IOException, InterruptedException {
    try {
      ClientPause.checkToken(cluster.session(), cluster.limits());
    } catch (ExplainedException unfit) {
      return Optional.of(Failures.message(unfit));
    }
    return token.findDanger(policy -> isReplaced.test("sys/policies/acl/" + policy));
  }
}
