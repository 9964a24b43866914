package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.RecoverOption;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.MissingPolicies;

/**
 * A plan of {@code recover} for one snapshot. Planning changes nothing.
 *
 * <p>{@link #plan} is what the user reviews, with all notices. {@link #writePlan} has the writes,
 * and {@link #details} what the search through older snapshots needs to know.
 */
public final class PlannedRecover implements PlannedRun<PlannedRecover> {
  private final Inputs inputs;
  private final RecoveryRequest request;
  private final DroppedPaths droppedPaths;
  private final List<Note> callerNotices;
  private final RecoverDetails details;
  private final List<Note> accessWarnings;
  private final UnsealedSnapshot sourceSnapshot;
  private Optional<PausePlan> pause = Optional.empty();

  /**
   * The inputs that stay the same when the run is planned again.
   *
   * @param hasReviewer whether a person reviews the plan, at the prompt or in a saved file
   */
  public record Inputs(
      UnsealedSnapshot snapshot,
      CurrentClusterReader clusterReader,
      SearchContext searchContext,
      boolean hasReviewer,
      Listener listener) {}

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
      DroppedPaths dropped,
      List<Note> callerNotices,
      UnsealedSnapshot source,
      RecoverDetails details,
      List<Note> accessWarnings) {
    this.inputs = inputs;
    this.request = request;
    this.droppedPaths = dropped;
    this.callerNotices = callerNotices;
    this.sourceSnapshot = source;
    this.details = details;
    this.accessWarnings = accessWarnings;
  }

  /**
   * Compares the snapshot with the running cluster. The plan also shows the {@code callerNotices},
   * such as that the snapshot is from another cluster.
   */
  public static PlannedRecover planFor(
      Inputs inputs, RecoveryRequest request, DroppedPaths dropped, List<Note> callerNotices)
      throws IOException, InterruptedException {
    // Checking every record of the snapshot for damage takes longer than most plans. So do it only
    // if planning runs into a damaged record, or the plan needs a pause.
    PlannedRecover first;
    try {
      first = compare(inputs, request, dropped, callerNotices, inputs.snapshot());
    } catch (DamagedArchiveException damage) {
      UnsealedSnapshot view = findViewWithoutDamage(inputs).orElseThrow(() -> damage);
      return compare(inputs, request, dropped, callerNotices, view);
    }
    if (!first.details.needsPause()) {
      return first;
    }
    Optional<UnsealedSnapshot> view = findViewWithoutDamage(inputs);
    return view.isPresent() ? compare(inputs, request, dropped, callerNotices, view.get()) : first;
  }

  private static Optional<UnsealedSnapshot> findViewWithoutDamage(Inputs inputs)
      throws IOException {
    DamagedRecords damage = DamagedRecords.findInSnapshot(inputs.snapshot());
    if (damage.isEmpty()) {
      return Optional.empty();
    }
    inputs.listener().onDamageFound(damage.records());
    return Optional.of(damage.filteredView(inputs.snapshot()));
  }

  private static PlannedRecover compare(
      Inputs inputs,
      RecoveryRequest request,
      DroppedPaths dropped,
      List<Note> callerNotices,
      UnsealedSnapshot source)
      throws IOException, InterruptedException {
    try {
      RecoverPlanner planner =
          new RecoverPlanner(
              request,
              dropped,
              inputs.hasReviewer(),
              source,
              inputs.clusterReader(),
              inputs.listener().onComparing());
      RecoverDetails details = planner.plan(inputs.searchContext());
      Plan barePlan = details.writePlan().barePlan();
      Predicate<FullPath> isExcluded =
          policy ->
              request.selection().excludes(policy.text()) || dropped.excluded().contains(policy);
      List<Note> accessWarnings =
          MissingPolicies.findWarnings(barePlan, source, request.api(), isExcluded);
      return new PlannedRecover(
          inputs, request, dropped, callerNotices, source, details, accessWarnings);
    } finally {
      inputs.listener().onCompared();
    }
  }

  /** Only this form of the request may go into a MAC's key. */
  public RecoveryRequest typedRequest() {
    return request;
  }

  public DroppedPaths droppedPaths() {
    return droppedPaths;
  }

  /** Takes a snapshot of the cluster, unless planning has already taken one. */
  public TargetCluster readTargetCluster() throws IOException, InterruptedException {
    return inputs.clusterReader().get().target();
  }

  /** Returns whether a path is under a prefix where nothing is recoverable, such as cubbyhole/. */
  public boolean hasUnrecoverablePrefix() {
    return plan().skipped().stream()
        .flatMap(skip -> skip.reasons().stream())
        .anyMatch(Router::appliesToWholePrefix);
  }

  /** The caller assumes {@code --overwrite} for typed paths, and passes a notice to say so. */
  public boolean isOverwriteAssumed() {
    return callerNotices.contains(PlanNotice.OVERWRITE_ASSUMED.note());
  }

  public boolean isFromOtherCluster() {
    return callerNotices.stream().anyMatch(notice -> notice.is(SnapshotWarning.OTHER_CLUSTER));
  }

  public Set<FullPath> pathsToRecover() {
    return details.pathsToRecover(request);
  }

  public RecoverDetails details() {
    return details;
  }

  public PlannedRecover replanWithOption(RecoverOption option, Note... extraNotices)
      throws IOException, InterruptedException {
    List<Note> allNotices = Stream.concat(callerNotices.stream(), Stream.of(extraNotices)).toList();
    return planFor(inputs, request.withOption(option), droppedPaths, allNotices);
  }

  /** Returns whether this plan gives items new IDs that a pause ({@code --exact}) could avoid. */
  public boolean pauseWouldKeepIds() {
    return couldPauseToKeepIds() && !details.pathsGettingNewIds().isEmpty();
  }

  /** Returns the items that need such a pause, because MFA is enforced by their original IDs. */
  public List<FullPath> pathsEscapingMfaWithoutPause() {
    return writePlan().barePlan().failures().stream()
        .filter(skip -> skip.hasReason(ItemProblem.NEEDS_ORIGINAL_ID) && couldPauseToKeepIds())
        .map(Skip::path)
        .toList();
  }

  private boolean couldPauseToKeepIds() {
    boolean cannotKeepIds =
        isFromOtherCluster()
            || request.selection().paths().stream().anyMatch(RequestedPath::hasOtherTarget);
    boolean mayPauseAlready = details.needsPause() || request.hasOption(RecoverOption.EXACT);
    return !cannotKeepIds && !mayPauseAlready;
  }

  @Override
  public WritePlan writePlan() {
    return details.writePlan();
  }

  @Override
  public Plan plan() {
    return writePlan()
        .barePlan()
        .plusNotices(pauseWouldKeepIds() ? List.of(PlanNotice.EXACT_KEEPS_IDS.note()) : List.of())
        .plusNotices(callerNotices)
        .plusNotices(accessWarnings);
  }

  @Override
  public Optional<PausePlan> preparePause() throws IOException, InterruptedException {
    if (pause.isEmpty() && details.needsPause() && !writePlan().barePlan().isBlocked()) {
      ClusterWithSnapshot cluster = inputs.clusterReader().get();
      pause = Optional.of(PausePlan.prepare(cluster, sourceSnapshot, writePlan().pauseContent()));
    }
    return pause;
  }

  @Override
  public Optional<UnsealedSnapshot> findSourceSnapshot() {
    return Optional.of(sourceSnapshot());
  }

  /** Returns the snapshot to recover from, without any damaged records that were found. */
  public UnsealedSnapshot sourceSnapshot() {
    return sourceSnapshot;
  }

  @Override
  public ComparedPaths comparedPaths() {
    return details.comparedPaths();
  }

  @Override
  public PlannedRecover replanWithout(DroppedPaths paths) throws IOException, InterruptedException {
    return planFor(inputs, request, droppedPaths.mergedWith(paths), callerNotices);
  }

  /** Unlike {@link #replanWithout}, this acts as {@code --exclude}, which takes prefixes too. */
  public PlannedRecover replanWithExclusion(FullPath path)
      throws IOException, InterruptedException {
    List<String> exclusions = new ArrayList<>(request.selection().exclusions());
    exclusions.add(path.text());
    Selection selection = new Selection(request.selection().paths(), exclusions);
    return planFor(inputs, request.withSelection(selection), droppedPaths, callerNotices);
  }

  @Override
  public void deleteTemporarySnapshot() throws IOException {
    inputs.clusterReader().deleteSnapshotFile();
  }

  @Override
  public RunResult finalResult(RunResult writeResult) {
    return writeResult.mergedWith(RunResult.of(List.of(), plan().skipped(), accessWarnings));
  }
}
