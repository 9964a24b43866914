package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.NoteValues.RetainedVersionNote;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * An earlier or soft-deleted version of a KV v2 secret that the running cluster still has, so that
 * it can be recovered without decrypting a snapshot. The version is chosen by comparing its
 * creation time with the snapshot's time. If the cluster has since been restored, the snapshot may
 * contain a different version.
 */
public final class RetainedVersion {
  private final MountClient engine;
  private final String name;
  private final LiveSecret secretAtPlan;
  private final long number;

  private RetainedVersion(MountClient engine, String name, LiveSecret secretAtPlan, long number) {
    this.engine = engine;
    this.name = name;
    this.secretAtPlan = secretAtPlan;
    this.number = number;
  }

  /**
   * Finds the secret's version that was the newest at {@code time}. Returns empty if that version
   * is destroyed, if the secret already has its value, or if {@code delete_version_after} applies.
   *
   * @param version the version number that the user asked for, if any. It is used instead of the
   *     newest one, but must have existed at that time
   */
  public static Optional<RetainedVersion> find(
      MountClient engine, String name, Instant time, Optional<Long> version)
      throws IOException, InterruptedException {
    LiveSecret secretAtPlan = new LiveSecret(engine, name, engine.readKvConfig());
    SecretVersions versions = secretAtPlan.versions();
    Optional<Long> number = version.or(() -> versions.newestAt(time));
    if (number.isEmpty()
        || !versions.existedAt(number.get(), time)
        || versions.isDestroyed(number.get())) {
      return Optional.empty();
    }
    if (secretAtPlan.expiresNewVersions()) {
      return Optional.empty(); // Vault would delete the recovered version again.
    }

    RetainedVersion retained = new RetainedVersion(engine, name, secretAtPlan, number.get());
    // If the token may not read the values, trust the metadata.
    boolean isUseful = IoSupplier.emptyOnPermanentFailure(retained::isWorthRecovering).orElse(true);
    return isUseful ? Optional.of(retained) : Optional.empty();
  }

  /** Returns the note with the {@code vault kv} commands that make this version current. */
  public Note commandsNote() {
    return new RetainedVersionNote(
            Long.toString(number),
            secretAtPlan.versions().isDeleted(number),
            number != secretAtPlan.versions().currentNumber())
        .note();
  }

  /** Returns a warning if the secret has been written more than once since this version. */
  public List<Note> laterWriteNotes() {
    return secretAtPlan.versions().laterWriteNotes(number);
  }

  public KvVersion version() {
    return secretAtPlan.versions().toKvVersion(number);
  }

  public LiveSecretReader secretReader() {
    return new LiveSecretReader(engine, name);
  }

  public Note chosenByDateNotice() {
    return PlanNotice.VERSION_CHOSEN_BY_DATE.note(
        number, secretAtPlan.versions().createdTime(number).truncatedTo(ChronoUnit.SECONDS));
  }

  /**
   * Returns the plan that makes this version current by undeleting it or rolling back to it.
   * Returns empty if that isn't possible or safe, so that the value must come from the snapshot.
   */
  public Optional<WritePlan> plan() throws IOException, InterruptedException {
    return number == secretAtPlan.versions().currentNumber() ? planUndelete() : planRollback();
  }

  private Optional<WritePlan> planUndelete() throws IOException, InterruptedException {
    if (!secretAtPlan.canUndelete()) {
      return Optional.empty();
    }
    return Optional.of(
        planOf(secretAtPlan.undeleteDifference(), secretAtPlan::undelete, this::isUndeleted));
  }

  private boolean isUndeleted(SecretVersions latest) throws IOException, InterruptedException {
    // The creation time tells this version from one with the same number in a recreated secret.
    if (latest.currentNumber() != number
        || !latest.isReadable(number)
        || !latest.hasVersionCreatedAt(number, secretAtPlan.versions().createdTime(number))) {
      return false;
    }
    // If the token may not read the value, trust the metadata.
    return IoSupplier.emptyOnPermanentFailure(() -> read(number).isPresent()).orElse(true);
  }

  private Optional<WritePlan> planRollback() throws IOException, InterruptedException {
    Optional<JsonObject> value = read(number);
    // Under max_versions=1, a rollback would destroy the current version.
    if (value.isEmpty()
        || mayBeRounded(value.get())
        || secretAtPlan.currentLimits().isOldOrNewLimitOne()) {
      return Optional.empty();
    }
    Difference difference = rollbackDifference(value.get());
    Optional<JsonObject> expectedValue = read(number); // The same value, unless just deleted.
    return Optional.of(
        planOf(
            difference,
            () -> rollBack(value.get()),
            latest -> isRolledBack(latest, expectedValue)));
  }

  private Difference rollbackDifference(JsonObject value) throws IOException, InterruptedException {
    KvVersionLimits limits = secretAtPlan.currentLimits();
    List<Note> notes = new ArrayList<>(secretAtPlan.versions().evictionNotes(limits));
    notes.add(secretAtPlan.keepsVersionNote(limits));
    notes.addAll(laterWriteNotes());
    Difference difference =
        Difference.of(State.DIFFERENT, notes)
            .withHistoryKept(secretAtPlan.surelyKeepsCurrentVersion(limits))
            .withKeptVersion(secretAtPlan.findKeptVersion(limits));

    JsonObject current = read(secretAtPlan.versions().currentNumber()).orElseGet(JsonObject::new);
    List<FieldDiff> edits =
        FieldDiffs.betweenSecrets(current.asMap(), value.asMap(), JsonElement::equals);
    return difference.plusFieldDiffs(State.DIFFERENT, edits);
  }

  private boolean isRolledBack(SecretVersions latest, Optional<JsonObject> expectedValue)
      throws IOException, InterruptedException {
    long nextVersion = secretAtPlan.versions().currentNumber() + 1;
    return latest.currentNumber() == nextVersion
        && latest.isReadable(nextVersion)
        && read(nextVersion).equals(expectedValue);
  }

  /** KV v2 rounds long numbers in its responses, so writing them back could change them. */
  static boolean mayBeRounded(JsonElement value) {
    return switch (value) {
      case JsonObject object ->
          object.asMap().values().stream().anyMatch(RetainedVersion::mayBeRounded);
      case JsonArray array -> array.asList().stream().anyMatch(RetainedVersion::mayBeRounded);
      case JsonPrimitive primitive ->
          primitive.isNumber() && !primitive.getAsString().matches("-?\\d{1,15}");
      default -> false;
    };
  }

  /** Tells whether a secret's changed versions are the result of the planned write. */
  @FunctionalInterface
  private interface WriteCheck {
    boolean isDone(SecretVersions latest) throws IOException, InterruptedException;
  }

  private WritePlan planOf(Difference difference, IoRunnable write, WriteCheck check) {
    FullPath path = new FullPath(engine.fullPath() + name);
    PlannedChange change =
        difference.toPlannedChange(path, Optional.empty(), /* needsPause= */ false);
    WriteStep step =
        WriteStep.of(
            Phase.DATA, engine.api().namespace(), List.of(change), () -> probe(write, check));
    return WritePlan.ofData(
        List.of(step),

        /* skips= */ List.of(),
        List.of(chosenByDateNotice()),
        /* unchangedCount= */ 0,
        engine.api()::requireReachable);
  }

  /** Runs before the write, and again afterwards. */
  private WriteProbe.ItemState probe(IoRunnable write, WriteCheck check)
      throws IOException, InterruptedException {
    engine.requireSameMount();
    KvVersionLimits.requireAsPlanned(engine, secretAtPlan.currentLimits().engineConfig());
    Optional<JsonObject> metadata = engine.read("metadata/" + name);
    if (metadata.equals(secretAtPlan.metadata())) {
      return new WriteProbe.NeedsWrite(write);
    }
    return check.isDone(new SecretVersions(metadata)) ? WriteProbe.AS_WANTED : WriteProbe.DRIFTED;
  }

  private void rollBack(JsonObject value) throws IOException, InterruptedException {
    JsonObject options = Json.of("cas", secretAtPlan.versions().currentNumber());
    JsonObject body = Json.of("options", options, "data", value);
    engine.api().writeRedacting(engine.path() + "data/" + name, body, value);
  }

  /** Returns whether this version still has its data, and may differ from the current value. */
  private boolean isWorthRecovering() throws IOException, InterruptedException {
    Optional<JsonObject> value = read(number);
    if (value.isPresent()) {
      return !value.equals(read(secretAtPlan.versions().currentNumber()));
    }
    // Vault hides the data of a soft-deleted version. If a readable version has none, it is lost.
    return !secretAtPlan.versions().isReadable(number);
  }

  private Optional<JsonObject> read(long version) throws IOException, InterruptedException {
    return secretReader().read(version);
  }
}
