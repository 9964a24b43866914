package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PathsLeftOut;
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
  private final LiveSecretReader secret;
  private final WritePlan writes;

  private PlannedLiveVersion(
      RecoveryRequest request,
      LiveSecretReader secret,
      List<WriteStep> steps,
      List<Skip> skipped,
      int unchanged) {
    this.request = request;
    this.secret = secret;
    this.writes =
        new WritePlan(
            steps, PauseContent.NOTHING, skipped, List.of(), unchanged, request.api()::ping);
  }

  /** Compares the request's live version with the secret's current value, and changes nothing. */
  public static PlannedLiveVersion planFor(RecoveryRequest request, LiveSecretReader secret)
      throws IOException, InterruptedException {
    SecretChoice.LiveVersion wanted = request.secretChoice().liveVersion().orElseThrow();
    List<KvVersion> versions = secret.versions();
    if (versions.isEmpty()) {
      return refusal(
          request,
          secret,
          ItemProblem.LIVE_VERSION_MISSING.noteAbout(secret.path(), wanted.number()));
    }
    Optional<KvVersion> version = versions.stream().filter(wanted::matches).findFirst();
    if (version.isPresent() && version.get().state() == KvVersion.State.DELETED) {
      return refusal(request, secret, ItemProblem.LIVE_VERSION_DELETED.note(wanted.number()));
    }
    Optional<JsonObject> value =
        version.filter(KvVersion::isReadable).isPresent()
            ? secret.read(wanted.number())
            : Optional.empty();
    if (value.isEmpty()) {
      return refusal(request, secret, ItemProblem.LIVE_VERSION_MISSING.note(wanted.number()));
    }
    List<String> missing = request.secretChoice().missingFrom(value.get());
    return missing.isEmpty()
        ? compare(
            request.withLiveVersion(version.orElseThrow()),
            secret,
            version.orElseThrow(),
            value.get())
        : refusal(request, secret, ItemProblem.FIELDS_NOT_IN_VERSION.noteWithValues(missing));
  }

  private static PlannedLiveVersion refusal(
      RecoveryRequest request, LiveSecretReader secret, Note reason) {
    return new PlannedLiveVersion(
        request,
        secret,
        List.of(),
        List.of(new Skip(secret.path(), Skip.Category.FAILED, reason)),
        0);
  }

  private static PlannedLiveVersion compare(
      RecoveryRequest request, LiveSecretReader secret, KvVersion version, JsonObject value)
      throws IOException, InterruptedException {
    LiveMount engine = secret.engine();
    JsonObject config = engine.readConfig();
    // The value isn't read again, because the write can evict its version.
    Task<LiveComparison> compare =
        () ->
            new SecretEdit(secret, config, request.secretChoice().fields())
                .fromVersion(version, value);
    Difference difference = compare.run().difference();
    Decision decision = Decision.of(difference, /* isNamed= */ true, request.overwrite());
    if (!decision.writes()) {
      return new PlannedLiveVersion(
          request,
          secret,
          List.of(),
          decision.skipsAt(secret.path()),
          decision.willMatchSnapshot() ? 1 : 0);
    }
    ComparedItem item = new ComparedItem(difference, compare, /* isInNewEngine= */ false);
    Probe probe =
        () -> {
          engine.requireUnchanged();
          KvVersionLimits.requireAsPlanned(engine, config);
          return item.read();
        };
    PlannedChange change = difference.asChange(secret.path(), Optional.empty(), /* pause= */ false);
    WriteStep step = WriteStep.of(Phase.DATA, engine.api().namespace(), List.of(change), probe);
    return new PlannedLiveVersion(request, secret, List.of(step), List.of(), 0);
  }

  /** Returns the request, with the time of its version if that was found. */
  public RecoveryRequest request() {
    return request;
  }

  @Override
  public WritePlan writePlan() {
    return writes;
  }

  @Override
  public Plan plan() {
    return writes.plan();
  }

  @Override
  public ComparedPaths comparedPaths() {
    return secret.path()::equals;
  }

  @Override
  public PlannedLiveVersion leavingOut(PathsLeftOut paths) {
    return paths.contains(secret.path())
        ? new PlannedLiveVersion(request, secret, List.of(), List.of(), 0)
        : this;
  }

  @Override
  public Optional<PausePlan> pause() {
    return Optional.empty();
  }

  @Override
  public Optional<OpenSnapshot> findSourceSnapshot() {
    return Optional.empty();
  }

  @Override
  public void deleteClusterSnapshot() {}

  @Override
  public RunResult conclude(RunResult ofWrites) {
    return ofWrites;
  }
}
