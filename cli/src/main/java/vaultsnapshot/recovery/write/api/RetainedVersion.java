package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.NoteValues.RetainedVersionValues;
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
  private final LiveMount engine;
  private final String name;
  private final LiveSecret secret;
  private final long number;

  private RetainedVersion(LiveMount engine, String name, LiveSecret secret, long number) {
    this.engine = engine;
    this.name = name;
    this.secret = secret;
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
      LiveMount engine, String name, Instant time, Optional<Long> version)
      throws IOException, InterruptedException {
    LiveSecret secret = new LiveSecret(engine, name, engine.readConfig());
    SecretVersions versions = secret.versions();
    Optional<RetainedVersion> retained =
        version
            .or(() -> versions.newestAt(time))
            .filter(number -> versions.existedAt(number, time) && !versions.isDestroyed(number))
            // Give up if delete_version_after applies, because Vault would delete the recovered
            // version again.
            .filter(_ -> secret.currentLimits().expiryNote().isEmpty())
            .map(number -> new RetainedVersion(engine, name, secret, number));
    return retained.isEmpty()
            || Task.runOrEmptyOnPermanentFailure(retained.get()::isMissingOrSameAsCurrent)
                .orElse(false)
        ? Optional.empty()
        : retained;
  }

  /**
   * Returns a note that tells the user how to make this version current with {@code vault kv}
   * commands: an undelete, a rollback, or both.
   */
  public Note advice() {
    return new RetainedVersionValues(
            Long.toString(number),
            secret.versions().isDeleted(number),
            number != secret.versions().current())
        .note();
  }

  /** Returns a warning if the secret has been written more than once since this version. */
  public List<Note> laterWritesWarning() {
    return secret.versions().laterWritesWarning(number);
  }

  public KvVersion version() {
    return secret.versions().describe(number);
  }

  public LiveSecretReader secretReader() {
    return new LiveSecretReader(engine, name);
  }

  public Note caveat() {
    return PlanNotice.VERSION_CHOSEN_BY_DATE.note(
        number, secret.versions().createdTime(number).truncatedTo(ChronoUnit.SECONDS));
  }

  /**
   * Returns the plan that makes this version current by undeleting it or rolling back to it.
   * Returns empty if that isn't possible or safe, so that the value must come from the snapshot.
   */
  public Optional<WritePlan> plan() throws IOException, InterruptedException {
    long current = secret.versions().current();
    if (number == current) {
      return secret.canUndelete()
          ? Optional.of(planOf(secret.undeletion(), secret::undelete, number))
          : Optional.empty();
    }
    Optional<JsonObject> value = read(number);
    if (value.isEmpty() || mayBeRounded(value.get()) || secret.currentLimits().keepsOneVersion()) {
      return Optional.empty();
    }
    Difference difference =
        Difference.of(State.DIFFERENT, secret.versions().evictionBy(secret.currentLimits()))
            .withRemarks(State.DIFFERENT, List.of(secret.keptVersionNote(secret.currentLimits())))
            .withEffectOnHistory(secret.surelyKeepsCurrentVersion(secret.currentLimits()))
            .withFormerVersion(secret.formerVersion(secret.currentLimits()))
            .withRemarks(State.DIFFERENT, laterWritesWarning())
            .withFields(
                State.DIFFERENT,
                FieldDiffs.ofSecret(
                    read(current).orElseGet(JsonObject::new).asMap(),
                    value.get().asMap(),
                    JsonElement::equals));
    return Optional.of(planOf(difference, () -> rollBack(value.get()), current + 1));
  }

  /**
   * Returns whether a value contains a number that Vault may have rounded. KV v2 rounds long
   * numbers in its responses, so writing such a value back could change it.
   */
  static boolean mayBeRounded(JsonElement value) {
    return switch (value) {
      case JsonObject object ->
          object.asMap().values().stream().anyMatch(RetainedVersion::mayBeRounded);
      case JsonArray array -> array.asList().stream().anyMatch(RetainedVersion::mayBeRounded);
      case JsonPrimitive single ->
          single.isNumber() && !single.getAsString().matches("-?\\d{1,15}");
      default -> false;
    };
  }

  /**
   * Returns a plan with the single write that makes this version's value current.
   *
   * @param result the secret's current version number after the write
   */
  private WritePlan planOf(Difference difference, IoRunnable write, long result)
      throws IOException, InterruptedException {
    PlannedChange change =
        difference.asChange(new FullPath(engine.fullPath() + name), Optional.empty(), false);
    Optional<JsonObject> value = result == number ? Optional.empty() : read(number);
    Probe probe =
        () -> {
          engine.requireUnchanged();
          KvVersionLimits.requireAsPlanned(engine, secret.currentLimits().engineConfig());
          Optional<JsonObject> metadata = engine.read("metadata/" + name);
          if (metadata.equals(secret.metadata())) {
            return new Probe.Pending(write);
          }
          SecretVersions now = new SecretVersions(metadata);
          boolean isDone =
              now.current() == result
                  && now.isReadable(result)
                  && (result == number
                      ? (now.contains(number, secret.versions().createdTime(number))
                          && Task.runOrEmptyOnPermanentFailure(() -> read(number).isPresent())
                              .orElse(true))
                      : read(result).equals(value));
          return isDone ? Probe.DONE : Probe.CHANGED;
        };
    return new WritePlan(
        List.of(WriteStep.of(Phase.DATA, engine.api().namespace(), List.of(change), probe)),
        PauseContent.NOTHING,
        List.of(),
        List.of(caveat()),
        0,
        engine.api()::ping);
  }

  private void rollBack(JsonObject value) throws IOException, InterruptedException {

    long current = secret.versions().current();
    engine
        .api()
        .write(
            engine.path() + "data/" + name,
            Json.of("options", Json.of("cas", current), "data", value),
            value);
  }

  /**
   * Returns whether this version's data is missing although the metadata lists it as readable, or
   * equals the current value.
   */
  private boolean isMissingOrSameAsCurrent() throws IOException, InterruptedException {
    Optional<JsonObject> value = read(number);
    if (value.isEmpty()) {
      return secret.versions().isReadable(number);
    }
    return value.equals(read(secret.versions().current()));
  }

  private Optional<JsonObject> read(long version) throws IOException, InterruptedException {
    return secretReader().read(version);
  }
}
