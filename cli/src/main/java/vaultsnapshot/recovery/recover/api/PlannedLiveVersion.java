package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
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
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.write.api.KvEngineLimits;
import vaultsnapshot.recovery.write.api.KvVersionLimits;
import vaultsnapshot.recovery.write.api.LiveSecretReader;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.SecretEdit;

/** A plan to recover an older KV version that the cluster still has, without snapshot or keys. */
public final class PlannedLiveVersion implements PlannedRun<PlannedLiveVersion> {

  private final RecoveryRequest request;
  private final LiveSecretReader secret;
  private final WritePlan writePlan;

  private PlannedLiveVersion(
      RecoveryRequest request,
      LiveSecretReader secret,
      List<WriteStep> steps,
      List<Skip> skips,
      int unchangedCount) {
    this.request = request;
    this.secret = secret;
    this.writePlan =
        WritePlan.ofData(steps, skips, List.of(), unchangedCount, request.api()::requireReachable);
  }

  /** Compares the request's live version with the secret's current value, and changes nothing. */
  public static PlannedLiveVersion planFor(RecoveryRequest request, LiveSecretReader secret)
      throws IOException, InterruptedException {
    KvChoice.LiveVersion requested = request.kvChoice().liveVersion().orElseThrow();
    long number = requested.number();
    List<KvVersion> versions = secret.listVersions();
    if (versions.isEmpty()) {
      Note reason = ItemProblem.LIVE_VERSION_MISSING.noteAbout(secret.path(), number);
      return refusedPlan(request, secret, reason);
    }
    Optional<KvVersion> version = versions.stream().filter(requested::matches).findFirst();
    if (version.isPresent() && version.get().state() == KvVersion.State.DELETED) {
      return refusedPlan(request, secret, ItemProblem.LIVE_VERSION_DELETED.note(number));
    }

    boolean isReadable = version.filter(KvVersion::isReadable).isPresent();
    Optional<JsonObject> value = isReadable ? secret.read(number) : Optional.empty();
    if (value.isEmpty()) {
      return refusedPlan(request, secret, ItemProblem.LIVE_VERSION_MISSING.note(number));
    }
    List<String> missingFields = request.kvChoice().fieldsMissingFrom(value.get());
    if (!missingFields.isEmpty()) {
      Note reason = ItemProblem.FIELDS_NOT_IN_VERSION.noteWithValues(missingFields);
      return refusedPlan(request, secret, reason);
    }
    KvVersion found = version.orElseThrow();
    return compareAndPlan(request.withLiveVersion(found), secret, found, value.get());
  }

  private static PlannedLiveVersion refusedPlan(
      RecoveryRequest request, LiveSecretReader secret, Note reason) {
    List<Skip> skips = List.of(new Skip(secret.path(), Skip.Category.FAILED, reason));
    return new PlannedLiveVersion(request, secret, /* steps= */ List.of(), skips, 0);
  }

  private static PlannedLiveVersion compareAndPlan(
      RecoveryRequest request, LiveSecretReader secret, KvVersion version, JsonObject value)
      throws IOException, InterruptedException {
    MountClient engine = secret.engine();
    KvEngineLimits limits = KvEngineLimits.read(engine);
    // The value isn't read again, because the write can evict its version.
    IoSupplier<DifferenceAndWrite> comparison =
        () ->
            new SecretEdit(secret, limits, request.kvChoice().fields())
                .compareWithVersion(version, value);
    Difference difference = comparison.get().difference();
    Decision decision =
        Decision.of(difference, /* hasExactPath= */ true, request.allowsOverwrite());
    if (!decision.writes()) {
      List<Skip> skips = decision.skipsAt(secret.path());
      int unchanged = decision.willMatchSnapshot() ? 1 : 0;
      return new PlannedLiveVersion(request, secret, /* steps= */ List.of(), skips, unchanged);
    }
    GuardedWrite secretProbe = new GuardedWrite(difference, comparison, /* isInNewEngine= */ false);
    WriteProbe probe =
        () -> {
          engine.requireSameMount();
          KvVersionLimits.requireAsPlanned(engine, limits.config());
          return secretProbe.read();
        };
    PlannedChange change =
        difference.toPlannedChange(secret.path(), Optional.empty(), /* needsPause= */ false);
    WriteStep step = WriteStep.of(Phase.DATA, engine.api().namespace(), List.of(change), probe);
    return new PlannedLiveVersion(request, secret, List.of(step), List.of(), 0);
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
    return writePlan.barePlan();
  }

  @Override
  public ComparedPaths comparedPaths() {
    return secret.path()::equals;
  }

  @Override
  public PlannedLiveVersion replanWithout(DroppedPaths paths) {
    return paths.contains(secret.path())
        ? new PlannedLiveVersion(request, secret, List.of(), List.of(), 0)
        : this;
  }

  @Override
  public Optional<PausePlan> preparePause() {
    return Optional.empty();
  }

  @Override
  public Optional<UnsealedSnapshot> findSourceSnapshot() {
    return Optional.empty();
  }

  @Override
  public void deleteTemporarySnapshot() {}

  @Override
  public RunResult finalResult(RunResult writeResult) {
    return writeResult;
  }
}
