package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.undo.Accident;
import vaultsnapshot.recovery.undo.ChoiceCheck;
import vaultsnapshot.recovery.undo.LostOriginal;
import vaultsnapshot.recovery.undo.Verdict;
import vaultsnapshot.recovery.undo.plan.PlannedWrite;
import vaultsnapshot.recovery.undo.plan.UndoPlan;
import vaultsnapshot.recovery.undo.write.ApiWrites;
import vaultsnapshot.recovery.write.pause.PausePlan;
import vaultsnapshot.recovery.write.pause.PresentCluster;

/** A plan of {@code undo}. Creating it changes nothing. */
final class UndoRun implements PreparedRun {
  private final Inputs inputs;
  private final UndoArguments arguments;
  private final Choice choice;
  private final PresentCluster cluster;
  private final UndoPlan plan;
  private final Plan summary;
  private Optional<PausePlan> pause = Optional.empty();
  private Optional<List<FullPath>> differing = Optional.empty();

  /**
   * @param file the first snapshot
   * @param fromArgument selects that snapshot in a suggested command
   * @param writtenOutside when secrets were written, if that was outside the user's times
   */
  record Inputs(
      ClusterAccess access,
      PlanReport.Cluster target,
      TemporarySnapshot file,
      String fromArgument,
      List<PlanReport.Snapshot> snapshots,
      Accident accident,
      Map<FullPath, List<Instant>> writtenOutside,
      PresentClusterReader reader,
      LaterSnapshots later) {}

  UndoRun(Inputs inputs, UndoArguments arguments, Set<FullPath> withheld)
      throws IOException, InterruptedException {
    this.inputs = inputs;
    this.arguments = arguments;
    this.choice = arguments.toChoice(inputs.target().namespace()).withholding(withheld);
    this.cluster = inputs.reader().readWithAnyToken();
    this.plan = inputs.accident().plan(cluster, choice, arguments.exact());
    this.summary =
        plan.summary()
            .mapChanges(change ->
                change.withWritesOutside(
                    inputs.writtenOutside().getOrDefault(change.path(), List.of())))
            .withNotices(plan.writes().isEmpty() ? List.of() : findNotices());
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
        .findLast(LostOriginal.in(plan, inputs.accident()))
        .forEach((path, location) -> {
          FullPath original = FullPath.of(choice.namespace(), path);
          if (plan.writes().stream().map(PlannedWrite::path).anyMatch(original::equals)) {
            notices.add(Notice.NEWER_SNAPSHOT.about(original, location));
          }
        });
    return notices;
  }

  @Override
  public Plan plan() {
    return summary;
  }

  @Override
  public Optional<PausePlan> pause() throws IOException, InterruptedException {
    if (pause.isEmpty() && !plan.pause().isEmpty() && !summary.isBlocked()) {
      pause = Optional.of(PausePlan.of(cluster, source(), plan.pause()));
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
        summary,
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
        && summary.skipped().stream().anyMatch(skip -> skip.category() == Skip.Category.CONFLICT)) {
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
  public Predicate<FullPath> comparedPaths() {
    return PreparedRun.outside(
        inputs.accident().older().all().stream()
            .filter(old ->
                cluster
                    .engines()
                    .byUuid(old.uuid())
                    .filter(now ->
                        now.namespace().equals(old.namespace()) && !now.mount().isHalfRemoved())
                    .isEmpty()));
  }

  @Override
  public PreparedRun withholding(Set<FullPath> paths) throws IOException, InterruptedException {
    return new UndoRun(
        inputs,
        arguments,
        Stream.concat(choice.withheld().stream(), paths.stream()).collect(Collectors.toSet()));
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
  public RunResult apply(PauseStep step) throws IOException, InterruptedException {
    Optional<PausePlan> paused = pause();
    inputs.reader().deleteData();
    RunResult ofPause = step.run(paused);
    List<Skip> failures = new ArrayList<>(ofPause.remaining());
    writeThroughApi()
        .forEach((path, error) ->
            failures.add(new Skip(path, Skip.Category.FAILED, Problem.ERROR.note(error))));
    inputs
        .access()
        .context()
        .print("Comparing the cluster with the FROM snapshot to verify the result.");
    try (PresentClusterReader afterwards = new PresentClusterReader(inputs.access())) {
      Verdict verdict = Verdict.of(inputs.accident(), choice, afterwards.readWithAnyToken());
      differing = Optional.of(pathsOf(verdict.since()));
      return verdict.resultOf(summary, failures, ofPause.notices());
    }
  }

  private Map<FullPath, String> writeThroughApi() throws IOException, InterruptedException {
    IntConsumer progress =
        inputs.file().count("Writing", Optional.of(plan.throughApi().size() + plan.roles().size()));
    try {
      return new ApiWrites(
              cluster, inputs.access().logIn().data(""), inputs.accident().older(), plan, progress)
          .run();
    } catch (InterruptedException | ClosedByInterruptException interrupted) {
      throw new InterruptedException(
          "Interrupted. Run the same command again, with the same snapshots, to write the rest.");
    } finally {
      inputs.file().endCount();
    }
  }
}
