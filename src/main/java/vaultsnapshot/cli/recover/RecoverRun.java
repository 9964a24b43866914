package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.DamageWarning;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.Planner;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;

/** A plan of {@code recover} for one snapshot. Creating it changes nothing. */
final class RecoverRun implements PreparedRun {
  private final Inputs inputs;
  private final RecoveryRequest request;
  private final PathsLeftOut withheld;
  private final List<Note> notices;
  private final RecoveryPlan plan;
  private OpenSnapshot source;
  private Optional<PausePlan> pause = Optional.empty();

  /**
   * @param hasAllPaths false if the request has only the paths that a newer snapshot lacked
   */
  record Inputs(
      ClusterAccess access,
      PlanReport.Cluster target,
      TemporarySnapshot file,
      Instant takenAt,
      OpenSnapshot snapshot,
      PresentClusterReader cluster,
      boolean hasAllPaths) {}

  /**
   * @param notices those that the planner can't know
   */
  RecoverRun(Inputs inputs, RecoveryRequest request, PathsLeftOut withheld, List<Note> notices)
      throws IOException, InterruptedException {
    this.inputs = inputs;
    this.request = request;
    this.withheld = withheld;
    this.notices = notices;
    this.source = inputs.snapshot();
    this.plan = planAroundDamage();
  }

  /** Checking every record takes longer than most plans, so only damage or a pause starts it. */
  private RecoveryPlan planAroundDamage() throws IOException, InterruptedException {
    RecoveryPlan first;
    try {
      first = compare();
    } catch (DamagedArchiveException damaged) {
      if (!hideDamage()) {
        throw damaged;
      }
      return compare();
    }
    return first.needsPause() && hideDamage() ? compare() : first;
  }

  /** Returns whether the snapshot has any. */
  private boolean hideDamage() throws IOException {
    source =
        DamageWarning.checkSnapshot(
            inputs.access().context(), inputs.file().location(), inputs.snapshot());
    return !KnownDamage.behind(source).isEmpty();
  }

  private RecoveryPlan compare() throws IOException, InterruptedException {
    try {
      return new Planner(
              request,
              withheld,
              source,
              inputs.cluster(),
              inputs.file().count("Comparing", Optional.empty()))
          .plan(inputs.hasAllPaths());
    } finally {
      inputs.file().endCount();
    }
  }

  RecoveryPlan details() {
    return plan;
  }

  RecoverRun allowing(Permission permission, Note... more)
      throws IOException, InterruptedException {
    return new RecoverRun(
        inputs,
        request.with(permission),
        withheld,
        Stream.concat(notices.stream(), Stream.of(more)).toList());
  }

  /** Returns whether a pause would keep IDs that this plan loses. */
  boolean couldKeepIds() {
    return notices.stream().noneMatch(notice -> notice.is(Notice.OTHER_CLUSTER))
        && !plan.withNewIds().isEmpty()
        && !plan.needsPause()
        && !request.may(Permission.EXACT)
        && request.selection().paths().stream().noneMatch(WantedPath::isCopy);
  }

  @Override
  public WritePlan writes() {
    return plan.writes();
  }

  @Override
  public Plan plan() {
    return writes()
        .plan()
        .withNotices(couldKeepIds() ? List.of(Notice.EXACT_KEEPS_IDS.note()) : List.of())
        .withNotices(notices);
  }

  @Override
  public Optional<PausePlan> pause() throws IOException, InterruptedException {
    if (pause.isEmpty() && plan.needsPause() && !writes().plan().isBlocked()) {
      pause = Optional.of(PausePlan.of(inputs.cluster().run(), source(), writes().pause()));
    }
    return pause;
  }

  @Override
  public PlanReport report(Optional<PlanReport.Downtime> downtime) {
    TemporarySnapshot file = inputs.file();
    return new PlanReport(
        PlanReport.Operation.RECOVER,
        inputs.target(),
        List.of(new PlanReport.Snapshot(file.location(), file.sha256(), inputs.takenAt())),
        TimeWindow.UNLIMITED,
        plan(),
        downtime,
        request.selection().excluded().stream().map(FullPath::new).sorted().toList(),
        inputs.access().suggestions(file.location(), Optional.empty(), List.of()));
  }

  @Override
  public OpenSnapshot source() {
    return source;
  }

  @Override
  public JsonObject request() {
    return RecordJson.tree(RecoverArguments.of(request));
  }

  @Override
  public ComparedPaths coverage() {
    return plan.coverage();
  }

  @Override
  public PreparedRun withholding(PathsLeftOut paths) throws IOException, InterruptedException {
    return new RecoverRun(inputs, request, withheld.and(paths), notices);
  }

  @Override
  public PreparedRun excluding(FullPath path) throws IOException, InterruptedException {
    Selection selection = request.selection();
    RecoverCommand.requireWithin(selection.paths(), WantedPath.of(path.text()));
    return new RecoverRun(
        inputs,
        request.with(
            new Selection(
                selection.paths(),
                Stream.concat(selection.excluded().stream(), Stream.of(path.text())).toList())),
        withheld,
        notices);
  }

  @Override
  public Approval approval(PauseOptions options) throws IOException, InterruptedException {
    // An item needs the same answer whether or not it has moved into the pause.
    boolean needsYes = plan.hasApiItems() || notices.contains(Notice.OVERWRITE_ASSUMED.note());
    if (plan.hasRecords()) {
      return new Approval(needsYes, Optional.of(inputs.cluster().run().target()));
    }
    if (needsYes) {
      return new Approval(true, Optional.empty());
    }
    // Only repairs are left. A script that repeats an interrupted pause has only --confirm.
    return options.confirmed().isPresent()
        ? new Approval(false, Optional.of(TargetCluster.read(inputs.access().logIn())))
        : new Approval(true, Optional.empty());
  }

  @Override
  public TemporarySnapshot file() {
    return inputs.file();
  }

  @Override
  public void deleteClusterSnapshot() throws IOException {
    inputs.cluster().deleteData();
  }

  @Override
  public RunResult conclude(RunResult ofWrites) {
    return ofWrites.and(RunResult.of(List.of(), plan().skipped(), List.of()));
  }
}
