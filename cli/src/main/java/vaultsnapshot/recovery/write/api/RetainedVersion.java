package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.NoteValues.RetainedVersionNote;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;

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
  private final boolean isNewerThanSnapshot;

  private RetainedVersion(
      MountClient engine,
      String name,
      LiveSecret secretAtPlan,
      long number,
      boolean isNewerThanSnapshot) {
    this.engine = engine;
    this.name = name;
    this.secretAtPlan = secretAtPlan;
    this.number = number;
    this.isNewerThanSnapshot = isNewerThanSnapshot;
  }

  /**
   * Finds the secret's version that was the newest at {@code time}. Returns empty if that version
   * is destroyed, if the secret already has its value, or if {@code delete_version_after} applies.
   *
   * @param version the version number that the user asked for, if any. It is used instead of the
   *     newest one, but must have existed at that time
   * @param prefersNewer whether to take a deleted secret's {@link NewerVersion}, if it has one
   */
  public static Optional<RetainedVersion> find(
      MountClient engine, String name, Instant time, Optional<Long> version, boolean prefersNewer)
      throws IOException, InterruptedException {
    LiveSecret secretAtPlan = new LiveSecret(engine, name, KvEngineLimits.read(engine));
    SecretVersions versions = secretAtPlan.versions();
    Optional<Long> newerNumber =
        versions
            .findNewerThanSnapshotIfDeleted(time)
            .filter(_ -> prefersNewer)
            .map(newer -> newer.version().number());
    Optional<Long> olderNumber =
        version
            .or(() -> versions.newestAt(time))
            .filter(each -> versions.existedAt(each, time) && !versions.isDestroyed(each));
    Optional<Long> number = newerNumber.or(() -> olderNumber);
    if (number.isEmpty()) {
      return Optional.empty();
    }
    if (secretAtPlan.expiresNewVersions()) {
      return Optional.empty(); // Vault would delete the recovered version again.
    }

    RetainedVersion retained =
        new RetainedVersion(engine, name, secretAtPlan, number.get(), newerNumber.isPresent());
    // If the token may not read the values, trust the metadata.
    boolean isUseful = IoSupplier.emptyOnPermanentFailure(retained::isWorthRecovering).orElse(true);
    return isUseful ? Optional.of(retained) : Optional.empty();
  }

  public boolean isNewerThanSnapshot() {
    return isNewerThanSnapshot;
  }

  /** Returns the note with the commands that make this version current. */
  public Note commandsNote() {
    if (isNewerThanSnapshot) {
      return ItemProblem.HAS_NEWER_VERSION.noteWithValues(new NewerVersion(version()).noteValues());
    }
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

  /** Returns a note if a version that follows this one was destroyed. */
  public List<Note> destroyedNewerVersionNotes() {
    return secretAtPlan.versions().destroyedAfterNotes(version().writtenAt());
  }

  public KvVersion version() {
    return secretAtPlan.versions().toKvVersion(number);
  }

  public LiveSecretReader secretReader() {
    return new LiveSecretReader(engine, name);
  }

  /** Returns the plan's notice that says why this version was chosen. */
  public Note choiceNotice() {
    return PlanNotice.VERSION_CHOSEN_BY_DATE.note(
        number, version().writtenAt().truncatedTo(ChronoUnit.SECONDS));
  }

  /** For the current version. Returns empty if it isn't deleted, or the token can't undelete it. */
  public Optional<WritePlan> planUndelete() throws IOException, InterruptedException {
    if (!secretAtPlan.canUndelete()) {
      return Optional.empty();
    }
    PlannedChange change =
        secretAtPlan
            .undeleteDifference()
            .toPlannedChange(secretReader().path(), Optional.empty(), /* needsPause= */ false);
    WriteStep step =
        WriteStep.of(Phase.DATA, engine.api().namespace(), List.of(change), this::probeUndelete);
    return Optional.of(
        WritePlan.ofData(
            List.of(step),
            /* skips= */ List.of(),
            /* notices= */ List.of(),
            /* unchangedCount= */ 0,
            engine.api()::requireReachable));
  }

  /** Runs before the write, and again afterwards. */
  private WriteProbe.ItemState probeUndelete() throws IOException, InterruptedException {
    engine.requireSameMount();
    KvVersionLimits.requireAsPlanned(engine, secretAtPlan.currentLimits().engine().config());
    Optional<JsonObject> metadata = engine.read("metadata/" + name);
    if (metadata.equals(secretAtPlan.metadata())) {
      return new WriteProbe.NeedsWrite(secretAtPlan::undelete);
    }
    return isUndeleted(new SecretVersions(metadata)) ? WriteProbe.AS_WANTED : WriteProbe.DRIFTED;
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
