package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.write.pause.PausePlan;

/**
 * A plan of {@code recover} or {@code undo}, with everything that it takes to narrow, save or apply
 * it.
 */
interface PreparedRun {

  /**
   * What the user must answer before anything is written.
   *
   * @param host present if they must type this cluster's host name
   */
  record Approval(boolean needsYes, Optional<TargetCluster> host) {}

  Plan plan();

  /** Checks the cluster for a pause when it is first called. */
  Optional<PausePlan> pause() throws IOException, InterruptedException;

  PlanReport report(Optional<PlanReport.Downtime> downtime)
      throws IOException, InterruptedException;

  /** Returns the snapshot that the data comes from. */
  OpenSnapshot source();

  /** Returns what a saved plan needs to plan again. */
  JsonObject request();

  /**
   * Returns a test of whether a path's mount is still in place, so that a difference would show at
   * that path.
   */
  Predicate<FullPath> comparedPaths() throws IOException;

  /** Plans again without the changes at exactly these paths. */
  PreparedRun withholding(Set<FullPath> paths) throws IOException, InterruptedException;

  /**
   * Plans again as with {@code --exclude}, which also reaches into groups and disabled mounts.
   *
   * @throws InvalidInputException if the path matches nothing
   */
  PreparedRun excluding(FullPath path) throws IOException, InterruptedException;

  Approval approval(PauseOptions options) throws IOException, InterruptedException;

  RunResult apply(PauseStep pause) throws IOException, InterruptedException;

  static Predicate<FullPath> outside(Stream<Engine> mounts) {
    Set<FullPath> paths =
        mounts
            .flatMap(mount -> Stream.of(mount.path(), mount.tuningPath()))
            .collect(Collectors.toSet());
    return path -> path.withFolders().stream().noneMatch(paths::contains);
  }
}
