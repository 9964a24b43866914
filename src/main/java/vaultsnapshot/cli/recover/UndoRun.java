package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.pause.PresentCluster;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.undo.Accident;
import vaultsnapshot.recovery.undo.ChoiceCheck;
import vaultsnapshot.recovery.undo.LostOriginal;
import vaultsnapshot.recovery.undo.Verdict;

/** A plan of {@code undo}. Creating it changes nothing. */
final class UndoRun implements PreparedRun {
  private final Inputs inputs;
  private final UndoArguments arguments;
  private final Choice choice;
  private final PresentCluster cluster;
  private final WritePlan writes;
  private final Plan plan;
  private Optional<PausePlan> pause = Optional.empty();
  private Optional<List<FullPath>> differing = Optional.empty();

  /**
   * @param file the first snapshot
   * @param fromArgument selects that snapshot in a suggested command
   */
  record Inputs(
      ClusterAccess access,
      PlanReport.Cluster target,
      TemporarySnapshot file,
      String fromArgument,
      List<PlanReport.Snapshot> snapshots,
      Accident accident,
      Map<FullPath, WriteTimes> writeTimes,
      PresentClusterReader reader,
      LaterSnapshots later) {}

  UndoRun(Inputs inputs, UndoArguments arguments, PathsLeftOut withheld)
      throws IOException, InterruptedException {
    this.inputs = inputs;
    this.arguments = arguments;
    this.choice = arguments.toChoice(inputs.target().namespace()).withholding(withheld);
    this.cluster = inputs.reader().readWithAnyToken();
    this.writes = inputs.accident().plan(cluster, choice, arguments.exact());
    this.plan =
        writes
            .plan()
            .mapChanges(change ->
                change.with(inputs.writeTimes().getOrDefault(change.path(), WriteTimes.UNKNOWN)))
            .withNotices(writes.plan().changes().isEmpty() ? List.of() : findNotices())
            .withNotices(revokedTokens());
  }

  private List<Note> revokedTokens() {
    long count = inputs.accident().revokedTokens();
    return count == 0 ? List.of() : List.of(Notice.TOKENS_REVOKED.note(count));
  }

  private List<Note> findNotices() throws IOException, InterruptedException {
    List<Note> notices = new ArrayList<>();
    TimeWindow window = arguments.window();
    if (inputs.snapshots().stream().map(PlanReport.Snapshot::takenAt).anyMatch(window::excludes)
        || (inputs.snapshots().size() == 1 && window.end().isPresent())) {
      notices.add(Notice.WIDER_THAN_REQUESTED.note());
    }
    if (inputs.accident().versions().size() > 1) {
      notices.add(Notice.SERVER_UPGRADED.listing(inputs.accident().versions()));
    }
    inputs
        .later()
        .findLast(LostOriginal.in(writes.plan(), inputs.accident()))
        .forEach((path, location) -> {
          FullPath original = FullPath.of(choice.namespace(), path);
          if (writes.plan().changes().stream()
              .map(PlannedChange::path)
              .anyMatch(original::equals)) {
            notices.add(Notice.NEWER_SNAPSHOT.about(original, location));
          }
        });
    return notices;
  }

  @Override
  public WritePlan writes() {
    return writes;
  }

  @Override
  public Plan plan() {
    return plan;
  }

  @Override
  public Optional<PausePlan> pause() throws IOException, InterruptedException {
    if (pause.isEmpty() && !writes.pause().isEmpty() && !plan.isBlocked()) {
      pause = Optional.of(PausePlan.of(cluster, source(), writes.pause()));
    }
    return pause;
  }

  @Override
  public PlanReport report(Optional<PlanReport.Downtime> downtime) throws IOException {
    return new PlanReport(
        PlanReport.Operation.UNDO,
        inputs.target(),
        inputs.snapshots(),
        arguments.window(),
        plan,
        downtime,
        choice.excluded().stream().sorted().toList(),
        inputs
            .access()
            .suggestions(
                inputs.fromArgument(),
                inputs.snapshots().stream().skip(1).map(PlanReport.Snapshot::location).findFirst(),
                differingPaths()));
  }

  /** The command that reverts a conflict anyway must not revert anything else. */
  private List<FullPath> differingPaths() throws IOException {
    if (differing.isEmpty()
        && plan.skipped().stream().anyMatch(skip -> skip.category() == Skip.Category.CONFLICT)) {
      differing = Optional.of(pathsOf(inputs.accident().changesUntil(cluster.snapshot())));
    }
    return differing.orElse(List.of());
  }

  private static List<FullPath> pathsOf(SnapshotDiff diff) {
    return diff.items().stream()
        .filter(item -> item.change().kind() != Change.Kind.ADDED)
        .flatMap(item -> item.paths().stream())
        .map(FullPath::new)
        .sorted()
        .toList();
  }

  @Override
  public OpenSnapshot source() {
    return inputs.accident().older().snapshot();
  }

  @Override
  public JsonObject request() {
    return RecordJson.tree(arguments);
  }

  @Override
  public ComparedPaths coverage() {
    return inputs.accident().coverage(cluster.engines(), choice);
  }

  @Override
  public PreparedRun withholding(PathsLeftOut paths) throws IOException, InterruptedException {
    return new UndoRun(inputs, arguments, choice.withheld().and(paths));
  }

  @Override
  public PreparedRun excluding(FullPath path) throws IOException, InterruptedException {
    ChoiceCheck.require(arguments.excluding(path).toChoice(choice.namespace()), inputs.accident());
    return new UndoRun(inputs, arguments.excluding(path), choice.withheld());
  }

  @Override
  public Approval approval(PauseOptions options) {
    return new Approval(false, Optional.of(cluster.target()));
  }

  @Override
  public TemporarySnapshot file() {
    return inputs.file();
  }

  @Override
  public void deleteClusterSnapshot() throws IOException {
    inputs.reader().deleteData();
  }

  @Override
  public RunResult conclude(RunResult ofWrites) throws IOException, InterruptedException {
    inputs
        .access()
        .context()
        .print("Comparing the cluster with the FROM snapshot to verify the result.");
    try (PresentClusterReader afterwards = new PresentClusterReader(inputs.access())) {
      Verdict verdict = Verdict.of(inputs.accident(), choice, afterwards.readWithAnyToken());
      differing = Optional.of(pathsOf(verdict.since()));
      return verdict.resultOf(plan, ofWrites);
    } catch (ExplainedException failure) {
      if (!PermissionCheck.isDenial(failure)) {
        throw failure;
      }
      throw new ExplainedException(
          "The writes were sent, but your token has since lost the permission to verify them, for example because the run reverted its policy. To verify the result and write anything that is left, run the same command with a token that this plan doesn't affect: see docs/reference/policies.md",
          failure);
    }
  }
}
