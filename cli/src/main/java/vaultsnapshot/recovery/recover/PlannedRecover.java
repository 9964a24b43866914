package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.compare.MissingRestrictions;
import vaultsnapshot.recovery.pause.CurrentCluster;
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.RecoverOption;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A plan of {@code recover} for one snapshot. Planning changes nothing.
 *
 * <p>{@link #plan} is what the user reviews, with all notices. {@link #writePlan} has the writes,
 * and {@link #recoveryPlan} what the search through older snapshots needs to know.
 */
public final class PlannedRecover implements PlannedRun<PlannedRecover> {
  private final Inputs inputs;
  private final RecoveryRequest request;
  private final DroppedPaths leftOut;
  private final List<Note> notices;
  private final RecoveryPlan recoveryPlan;
  private final List<Note> warnings;
  private final OpenSnapshot sourceSnapshot;
  private Optional<PausePlan> pause = Optional.empty();

  /** The inputs that stay the same when the run is planned again. */
  public record Inputs(
      OpenSnapshot snapshot,
      CurrentClusterReader clusterReader,
      SearchContext snapshotChoice,
      Listener listener) {}

  /** Receives progress events during planning. */
  public interface Listener {
    /** Called when the comparison begins. Returns a callback for the number of items compared. */
    IntConsumer onComparing();

    /** Called when the comparison is over, even if it has failed. */
    void onCompared();

    /** Receives the snapshot's records that can't be decrypted. */
    void onDamageFound(List<DamagedRecord> records);
  }

  private PlannedRecover(
      Inputs inputs,
      RecoveryRequest request,
      DroppedPaths leftOut,
      List<Note> notices,
      OpenSnapshot source,
      RecoveryPlan plan,
      List<Note> warnings) {
    this.inputs = inputs;
    this.request = request;
    this.leftOut = leftOut;
    this.notices = notices;
    this.sourceSnapshot = source;
    this.recoveryPlan = plan;
    this.warnings = warnings;
  }

  /**
   * Compares the snapshot with the running cluster, and returns the resulting plan.
   *
   * @param notices further notices for the plan that only the caller knows, such as that the
   *     snapshot is from another cluster
   */
  public static PlannedRecover planFor(
      Inputs inputs, RecoveryRequest request, DroppedPaths leftOut, List<Note> notices)
      throws IOException, InterruptedException {
    // Checking every record of the snapshot for damage takes longer than most plans. So do it only
    // if planning runs into a damaged record, or the plan needs a pause.
    PlannedRecover initialRun;
    try {
      initialRun = compare(inputs, request, leftOut, notices, inputs.snapshot());
    } catch (DamagedArchiveException damageFailure) {
      OpenSnapshot undamagedView = findViewWithoutDamage(inputs).orElseThrow(() -> damageFailure);
      return compare(inputs, request, leftOut, notices, undamagedView);
    }
    if (!initialRun.recoveryPlan.needsPause()) {
      return initialRun;
    }
    Optional<OpenSnapshot> undamagedView = findViewWithoutDamage(inputs);
    return undamagedView.isPresent()
        ? compare(inputs, request, leftOut, notices, undamagedView.get())
        : initialRun;
  }

  private static Optional<OpenSnapshot> findViewWithoutDamage(Inputs inputs) throws IOException {
    KnownDamage damage = KnownDamage.findInSnapshot(inputs.snapshot());
    if (damage.isEmpty()) {
      return Optional.empty();
    }
    inputs.listener().onDamageFound(damage.records());
    return Optional.of(damage.viewWithoutDamage(inputs.snapshot()));
  }

  private static PlannedRecover compare(
      Inputs inputs,
      RecoveryRequest request,
      DroppedPaths leftOut,
      List<Note> notices,
      OpenSnapshot source)
      throws IOException, InterruptedException {
    try {
      RecoverPlanner planner =
          new RecoverPlanner(
              request, leftOut, source, inputs.clusterReader(), inputs.listener().onComparing());
      RecoveryPlan plan = planner.plan(inputs.snapshotChoice());
      Plan changes = plan.writePlan().plan();
      List<Note> warnings =
          new ArrayList<>(MissingPolicies.findWarnings(changes, source, request.api()));
      // This check needs the cluster's snapshot, but must not be the reason to take one.
      if (plan.needsPause() && inputs.clusterReader().hasSnapshot()) {
        warnings.addAll(
            MissingRestrictions.findWarnings(
                changes, new SnapshotMounts(source), inputs.clusterReader().run().mounts()));
      }

      return new PlannedRecover(inputs, request, leftOut, notices, source, plan, warnings);
    } finally {
      inputs.listener().onCompared();
    }
  }

  public RecoveryRequest request() {
    return request;
  }

  public DroppedPaths leftOut() {
    return leftOut;
  }

  /** Takes a snapshot of the cluster, unless planning has already taken one. */
  public TargetCluster readTargetCluster() throws IOException, InterruptedException {
    return inputs.clusterReader().run().target();
  }

  /** Returns whether a path is under a prefix where nothing is recoverable, such as cubbyhole/. */
  public boolean refusesWithoutLookup() {
    return plan().skipped().stream()
        .flatMap(skip -> skip.reasons().stream())
        .anyMatch(Router::isRefusalOfPrefix);
  }

  public boolean assumesOverwrite() {
    return notices.contains(PlanNotice.OVERWRITE_ASSUMED.note());
  }

  /** Returns the paths that the plan writes or can't write. */
  public Set<FullPath> pathsNeedingAttention() {
    return recoveryPlan.pathsNeedingAttention(request);
  }

  public RecoveryPlan recoveryPlan() {
    return recoveryPlan;
  }

  public PlannedRecover replanWithOption(RecoverOption option, Note... extraNotices)
      throws IOException, InterruptedException {
    List<Note> allNotices = Stream.concat(notices.stream(), Stream.of(extraNotices)).toList();
    return planFor(inputs, request.withOption(option), leftOut, allNotices);
  }

  /** Returns whether this plan gives items new IDs that a pause ({@code --exact}) could avoid. */
  public boolean pauseWouldKeepIds() {
    boolean cannotKeepIds =
        notices.stream().anyMatch(notice -> notice.is(SnapshotWarning.OTHER_CLUSTER))
            || request.selection().paths().stream().anyMatch(RequestedPath::hasOtherTargetPath);
    boolean mayPauseAlready = recoveryPlan.needsPause() || request.allows(RecoverOption.EXACT);
    return !cannotKeepIds && !mayPauseAlready && !recoveryPlan.pathsGettingNewIds().isEmpty();
  }

  @Override
  public WritePlan writePlan() {
    return recoveryPlan.writePlan();
  }

  @Override
  public Plan plan() {
    return writePlan()
        .plan()
        .withNotices(pauseWouldKeepIds() ? List.of(PlanNotice.EXACT_KEEPS_IDS.note()) : List.of())
        .withNotices(notices)
        .withNotices(warnings);
  }

  @Override
  public Optional<PausePlan> planPauseOnce() throws IOException, InterruptedException {
    if (pause.isEmpty() && recoveryPlan.needsPause() && !writePlan().plan().isBlocked()) {
      CurrentCluster cluster = inputs.clusterReader().run();
      pause = Optional.of(PausePlan.prepare(cluster, sourceSnapshot, writePlan().pauseContent()));
    }
    return pause;
  }

  @Override
  public Optional<OpenSnapshot> findSourceSnapshot() {
    return Optional.of(sourceSnapshot());
  }

  /** Returns the snapshot to recover from, without any damaged records that were found. */
  public OpenSnapshot sourceSnapshot() {
    return sourceSnapshot;
  }

  @Override
  public ComparedPaths comparedPaths() {
    return recoveryPlan.comparedPaths();
  }

  @Override
  public PlannedRecover replanWithout(DroppedPaths paths) throws IOException, InterruptedException {
    return planFor(inputs, request, leftOut.mergedWith(paths), notices);
  }

  /** Unlike {@link #replanWithout}, this acts as {@code --exclude}, which takes prefixes too. */
  public PlannedRecover replanExcluding(FullPath path) throws IOException, InterruptedException {
    List<String> exclusions = new ArrayList<>(request.selection().exclusions());
    exclusions.add(path.text());
    Selection selection = new Selection(request.selection().paths(), exclusions);
    return planFor(inputs, request.withSelection(selection), leftOut, notices);
  }

  @Override
  public void deleteTemporarySnapshot() throws IOException {
    inputs.clusterReader().deleteSnapshotFile();
  }

  @Override
  public RunResult finalResult(RunResult writeResult) {
    return writeResult.withRemaining(plan().skipped());
  }
}
