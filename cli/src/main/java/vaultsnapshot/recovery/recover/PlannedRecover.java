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
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.RecoverOption;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** A plan of {@code recover} for one snapshot. Planning changes nothing. */
public final class PlannedRecover implements PlannedRun<PlannedRecover> {
  private final Inputs inputs;
  private final RecoveryRequest request;
  private final PathsLeftOut leftOut;
  private final List<Note> notices;
  private final RecoveryPlan plan;
  private final List<Note> warnings;
  private final OpenSnapshot sourceSnapshot;
  private Optional<PausePlan> pause = Optional.empty();

  /**
   * The inputs that stay the same when the run is planned again, for example with another
   * exclusion.
   */
  public record Inputs(
      OpenSnapshot snapshot,
      CurrentClusterReader cluster,
      SnapshotChoice snapshotChoice,
      Listener listener) {}

  /** Receives progress events during planning. */
  public interface Listener {
    /**
     * Called when the comparison of the snapshot with the cluster begins. Returns a callback for
     * the number of items compared so far.
     */
    IntConsumer onComparing();

    /** Called when the comparison is over, even if it has failed. */
    void onCompared();

    /** Receives the snapshot's records that can't be decrypted. */
    void foundDamage(List<DamagedRecord> records);
  }

  private PlannedRecover(
      Inputs inputs,
      RecoveryRequest request,
      PathsLeftOut leftOut,
      List<Note> notices,
      OpenSnapshot source,
      RecoveryPlan plan,
      List<Note> warnings) {
    this.inputs = inputs;
    this.request = request;
    this.leftOut = leftOut;
    this.notices = notices;
    this.sourceSnapshot = source;
    this.plan = plan;
    this.warnings = warnings;
  }

  /**
   * Compares the snapshot with the running cluster, and returns the resulting plan.
   *
   * @param notices further notices for the plan that only the caller knows, such as that the
   *     snapshot is from another cluster
   */
  public static PlannedRecover planFor(
      Inputs inputs, RecoveryRequest request, PathsLeftOut leftOut, List<Note> notices)
      throws IOException, InterruptedException {
    // Checking every record of the snapshot for damage takes longer than most plans. So do it only
    // if planning runs into a damaged record, or the plan needs a pause.
    PlannedRecover first;
    try {
      first = compare(inputs, request, leftOut, notices, inputs.snapshot());
    } catch (DamagedArchiveException damaged) {
      OpenSnapshot readable = hideDamage(inputs).orElseThrow(() -> damaged);
      return compare(inputs, request, leftOut, notices, readable);
    }
    if (!first.plan.needsPause()) {
      return first;
    }
    Optional<OpenSnapshot> readable = hideDamage(inputs);
    return readable.isPresent()
        ? compare(inputs, request, leftOut, notices, readable.get())
        : first;
  }

  /**
   * Returns a view of the snapshot that hides its damaged records, or empty if no record is
   * damaged.
   */
  private static Optional<OpenSnapshot> hideDamage(Inputs inputs) throws IOException {
    KnownDamage damage = KnownDamage.findInSnapshot(inputs.snapshot());
    if (damage.isEmpty()) {
      return Optional.empty();
    }
    inputs.listener().foundDamage(damage.records());
    return Optional.of(damage.hideIn(inputs.snapshot()));
  }

  private static PlannedRecover compare(
      Inputs inputs,
      RecoveryRequest request,
      PathsLeftOut leftOut,
      List<Note> notices,
      OpenSnapshot source)
      throws IOException, InterruptedException {
    try {
      RecoverPlanner planner =
          new RecoverPlanner(
              request, leftOut, source, inputs.cluster(), inputs.listener().onComparing());
      RecoveryPlan plan = planner.plan(inputs.snapshotChoice());
      Plan changes = plan.writePlan().plan();
      List<Note> warnings = new ArrayList<>(MissingPolicies.find(changes, source, request.api()));
      if (plan.needsPause() && inputs.cluster().hasSnapshot()) {
        warnings.addAll(
            MissingRestrictions.find(
                changes, new SnapshotMounts(source), inputs.cluster().run().mounts()));
      }

      return new PlannedRecover(inputs, request, leftOut, notices, source, plan, warnings);
    } finally {
      inputs.listener().onCompared();
    }
  }

  public RecoveryRequest request() {
    return request;
  }

  public PathsLeftOut leftOut() {
    return leftOut;
  }

  /**
   * Returns the description of the running cluster. This takes a snapshot of the cluster, unless
   * planning has already taken one.
   */
  public TargetCluster target() throws IOException, InterruptedException {
    return inputs.cluster().run().target();
  }

  public boolean assumesOverwrite() {
    return notices.contains(PlanNotice.OVERWRITE_ASSUMED.note());
  }

  /**
   * Returns the paths that the plan writes or can't write; see {@link
   * RecoveryPlan#pathsNeedingAttention}.
   */
  public Set<FullPath> pathsNeedingAttention() {
    return plan.pathsNeedingAttention(request);
  }

  public RecoveryPlan details() {
    return plan;
  }

  public PlannedRecover withOption(RecoverOption option, Note... more)
      throws IOException, InterruptedException {
    return planFor(
        inputs,
        request.with(option),
        leftOut,
        Stream.concat(notices.stream(), Stream.of(more)).toList());
  }

  /** Returns whether this plan gives items new IDs that a pause ({@code --exact}) could avoid. */
  public boolean couldKeepIds() {
    return notices.stream().noneMatch(notice -> notice.is(SnapshotWarning.OTHER_CLUSTER))
        && !plan.pathsGettingNewIds().isEmpty()
        && !plan.needsPause()
        && !request.allows(RecoverOption.EXACT)
        && request.selection().paths().stream().noneMatch(WantedPath::hasOtherTarget);
  }

  @Override
  public WritePlan writePlan() {
    return plan.writePlan();
  }

  @Override
  public Plan plan() {
    return writePlan()
        .plan()
        .withNotices(couldKeepIds() ? List.of(PlanNotice.EXACT_KEEPS_IDS.note()) : List.of())
        .withNotices(notices)
        .withNotices(warnings);
  }

  @Override
  public Optional<PausePlan> pause() throws IOException, InterruptedException {
    if (pause.isEmpty() && plan.needsPause() && !writePlan().plan().isBlocked()) {
      pause =
          Optional.of(
              PausePlan.of(inputs.cluster().run(), sourceSnapshot(), writePlan().pauseContent()));
    }
    return pause;
  }

  @Override
  public Optional<OpenSnapshot> findSourceSnapshot() {
    return Optional.of(sourceSnapshot());
  }

  public OpenSnapshot sourceSnapshot() {
    return sourceSnapshot;
  }

  @Override
  public ComparedPaths comparedPaths() {
    return plan.comparedPaths();
  }

  @Override
  public PlannedRecover leavingOut(PathsLeftOut paths) throws IOException, InterruptedException {
    return planFor(inputs, request, leftOut.and(paths), notices);
  }

  /** Plans again with one more path excluded, as if it had been given with {@code --exclude}. */
  public PlannedRecover excluding(FullPath path) throws IOException, InterruptedException {
    Selection selection = request.selection();
    return planFor(
        inputs,
        request.with(
            new Selection(
                selection.paths(),
                Stream.concat(selection.excluded().stream(), Stream.of(path.text())).toList())),
        leftOut,
        notices);
  }

  @Override
  public void deleteClusterSnapshot() throws IOException {
    inputs.cluster().deleteSnapshotFile();
  }

  @Override
  public RunResult conclude(RunResult ofWrites) {
    return ofWrites.mergedWith(RunResult.of(List.of(), plan().skipped(), List.of()));
  }
}
