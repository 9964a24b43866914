package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.Decision;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.SecretChoice;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.write.api.KvVersionLimits;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveSecretReader;
import vaultsnapshot.recovery.write.api.SecretEdit;

/** A plan of {@code recover --live-version}, which needs neither a snapshot nor keys. */
public final class PlannedLiveVersion implements PlannedRun<PlannedLiveVersion> {

  private final RecoveryRequest request;
  private final LiveSecretReader secretReader;
  private final WritePlan writePlan;

  private PlannedLiveVersion(
      RecoveryRequest request,
      LiveSecretReader secretReader,
      List<WriteStep> steps,
      List<Skip> skips,
      int unchangedCount) {
    this.request = request;
    this.secretReader = secretReader;
    this.writePlan =
        new WritePlan(
            steps, PauseContent.NOTHING, skips, List.of(), unchangedCount, request.api()::ping);
  }

  /** Compares the request's live version with the secret's current value, and changes nothing. */
  public static PlannedLiveVersion planFor(RecoveryRequest request, LiveSecretReader secretReader)
      throws IOException, InterruptedException {
    SecretChoice.LiveVersion wanted = request.secretChoice().liveVersion().orElseThrow();
    long number = wanted.number();
    List<KvVersion> versions = secretReader.listVersions();
    if (versions.isEmpty()) {
      Note reason = ItemProblem.LIVE_VERSION_MISSING.noteAbout(secretReader.path(), number);
      return refusedPlan(request, secretReader, reason);
    }
    Optional<KvVersion> version = versions.stream().filter(wanted::matches).findFirst();
    if (version.isPresent() && version.get().state() == KvVersion.State.DELETED) {
      return refusedPlan(request, secretReader, ItemProblem.LIVE_VERSION_DELETED.note(number));
    }

    boolean isReadable = version.filter(KvVersion::isReadable).isPresent();
    Optional<JsonObject> value = isReadable ? secretReader.read(number) : Optional.empty();
    if (value.isEmpty()) {
      return refusedPlan(request, secretReader, ItemProblem.LIVE_VERSION_MISSING.note(number));
    }
    List<String> missingFields = request.secretChoice().fieldsMissingFrom(value.get());
    if (!missingFields.isEmpty()) {
      Note reason = ItemProblem.FIELDS_NOT_IN_VERSION.noteWithValues(missingFields);
      return refusedPlan(request, secretReader, reason);
    }
    KvVersion found = version.orElseThrow();
    return planComparedVersion(request.withLiveVersion(found), secretReader, found, value.get());
  }

  private static PlannedLiveVersion refusedPlan(
      RecoveryRequest request, LiveSecretReader secretReader, Note reason) {
    List<Skip> skips = List.of(new Skip(secretReader.path(), Skip.Category.FAILED, reason));
    return new PlannedLiveVersion(request, secretReader, /* steps= */ List.of(), skips, 0);
  }

  private static PlannedLiveVersion planComparedVersion(
      RecoveryRequest request, LiveSecretReader secretReader, KvVersion version, JsonObject value)
      throws IOException, InterruptedException {
    LiveMount engine = secretReader.engine();
    JsonObject config = engine.readConfig();
    // The value isn't read again, because the write can evict its version.
    Task<LiveComparison> comparisonTask =
        () ->
            new SecretEdit(secretReader, config, request.secretChoice().fields())
                .compareWithVersion(version, value);
    Difference difference = comparisonTask.run().difference();
    Decision decision = Decision.of(difference, /* isNamed= */ true, request.allowsOverwrite());
    if (!decision.writes()) {
      List<Skip> skips = decision.skipsAt(secretReader.path());
      int unchanged = decision.willMatchSnapshot() ? 1 : 0;
      return new PlannedLiveVersion(
          request, secretReader, /* steps= */ List.of(), skips, unchanged);
    }
    ComparedItem item = new ComparedItem(difference, comparisonTask, /* isInNewEngine= */ false);
    WriteProbe probe =
        () -> {
          engine.requireUnchanged();
          KvVersionLimits.requireAsPlanned(engine, config);
          return item.read();
        };
    PlannedChange change =
        difference.toPlannedChange(secretReader.path(), Optional.empty(), /* needsPause= */ false);
    WriteStep step = WriteStep.of(Phase.DATA, engine.api().namespace(), List.of(change), probe);
    return new PlannedLiveVersion(request, secretReader, List.of(step), List.of(), 0);
  }

  /** Returns the request, with the time of its version if that was found. */
  public RecoveryRequest request() {
    return request;
  }

  @Override
  public WritePlan writePlan() {
    return writePlan;
  }

  @Override
  public Plan plan() {
    return writePlan.plan();
  }

  @Override
  public ComparedPaths comparedPaths() {
    return secretReader.path()::equals;
  }

  @Override
  public PlannedLiveVersion replanWithout(DroppedPaths paths) {
    return paths.contains(secretReader.path())
        ? new PlannedLiveVersion(request, secretReader, List.of(), List.of(), 0)
        : this;
  }

  @Override
  public Optional<PausePlan> planPauseOnce() {
    return Optional.empty();
  }

  @Override
  public Optional<OpenSnapshot> findSourceSnapshot() {
    return Optional.empty();
  }

  @Override
  public void deleteTemporarySnapshot() {}

  @Override
  public RunResult finalResult(RunResult writeResult) {
    return writeResult;
  }
}
