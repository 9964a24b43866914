package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.Planner;
import vaultsnapshot.recovery.recover.Recovery;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.plan.Selection;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.WriteLog;
import vaultsnapshot.recovery.write.pause.PausePlan;
import vaultsnapshot.recovery.write.roles.RoleWrites;

/** A plan of {@code recover} for one snapshot. Creating it changes nothing. */
final class RecoverRun implements PreparedRun {
  private final Inputs inputs;
  private final RecoveryRequest request;
  private final Set<FullPath> withheld;
  private final List<Note> notices;
  private final RecoveryPlan plan;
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
  RecoverRun(Inputs inputs, RecoveryRequest request, Set<FullPath> withheld, List<Note> notices)
      throws IOException, InterruptedException {
    this.inputs = inputs;
    this.request = request;
    this.withheld = withheld;
    this.notices = notices;
    try {
      this.plan =
          new Planner(
                  request,
                  withheld,
                  inputs.snapshot(),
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
  public Plan plan() {
    return plan.summary()
        .withNotices(couldKeepIds() ? List.of(Notice.EXACT_KEEPS_IDS.note()) : List.of())
        .withNotices(notices);
  }

  @Override
  public Optional<PausePlan> pause() throws IOException, InterruptedException {
    if (pause.isEmpty() && plan.needsPause() && !plan.summary().isBlocked()) {
      pause = Optional.of(PausePlan.of(inputs.cluster().run(), source(), plan.pause()));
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
    return inputs.snapshot();
  }

  @Override
  public JsonObject request() {
    return RecordJson.tree(RecoverArguments.of(request));
  }

  /** Writes through the API are listed under the path that their mount has now. */
  @Override
  public Predicate<FullPath> comparedPaths() throws IOException {
    Engines older = new Engines(source());
    List<LiveEngine> destinations = plan.online().engines();
    Stream<Engine> moved =
        destinations.stream()
            .flatMap(live ->
                older
                    .byUuid(live.uuid())
                    .filter(old -> !old.fullPath().equals(live.fullPath()))
                    .stream());
    return PreparedRun.outside(Stream.concat(moved, plan.pause().engines().stream()))
        .and(path -> older.owning(path.text()).isPresent())
        .or(path ->
            destinations.stream().anyMatch(live -> path.text().startsWith(live.fullPath())));
  }

  @Override
  public PreparedRun withholding(Set<FullPath> paths) throws IOException, InterruptedException {
    return new RecoverRun(
        inputs,
        request,
        Stream.concat(withheld.stream(), paths.stream()).collect(Collectors.toSet()),
        notices);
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
    boolean needsYes =
        !plan.writes().isEmpty()
            || plan.findings().pauseReplacesApi()
            || notices.contains(Notice.OVERWRITE_ASSUMED.note());
    if (!plan.roles().isEmpty()) {
      return new Approval(needsYes, Optional.of(inputs.cluster().run().target()));
    }
    if (needsYes || pause().isPresent()) {
      return new Approval(needsYes, pause().map(PausePlan::target));
    }
    // Only repairs are left. A script that repeats an interrupted pause has only --confirm.
    return options.confirmed().isPresent()
        ? new Approval(false, Optional.of(TargetCluster.read(inputs.access().logIn())))
        : new Approval(true, Optional.empty());
  }

  /**
   * The pause comes first: aliases need their auth methods, and the pause needs the planned rate
   * limits.
   */
  @Override
  public RunResult apply(PauseStep step) throws IOException, InterruptedException {
    Optional<PausePlan> paused = pause();
    inputs.cluster().deleteData();
    List<FullPath> inPause =
        plan.summary().changes().stream()
            .filter(PlannedChange::pause)
            .map(PlannedChange::path)
            .toList();
    RunResult result =
        step.run(paused).and(RunResult.of(inPause, plan.summary().skipped(), List.of()));
    try {
      return result
          .and(writeRoles())
          .and(
              new Recovery(plan, Polling.REAL_TIME)
                  .run(inputs.file().count("Writing", Optional.of(plan.writes().size()))));
    } finally {
      inputs.file().endCount();
    }
  }

  /** Like the pause that it replaces, this runs before any mount is moved or tuned. */
  private RunResult writeRoles() throws IOException, InterruptedException {
    if (plan.roles().isEmpty()) {
      return RunResult.of(RunResult.Status.COMPLETE);
    }
    DataApi api = inputs.access().logIn().data("");
    WriteLog log =
        new WriteLog(api, inputs.file().count("Writing", Optional.of(plan.roles().size())));
    RoleWrites.run(plan.roles(), api, log);
    List<Skip> failures =
        log.failures().entrySet().stream()
            .map(each ->
                new Skip(each.getKey(), Skip.Category.FAILED, Problem.ERROR.note(each.getValue())))
            .toList();
    return RunResult.of(plan.roles().keySet(), failures, List.of());
  }
}
