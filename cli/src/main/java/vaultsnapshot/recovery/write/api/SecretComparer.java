package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;

/**
 * Compares a KV secret from the snapshot with the live secret, and chooses the write that recovers
 * it: an undelete, a new version, or only new settings.
 */
public final class SecretComparer {
  public enum SelectedBy {
    PREFIX, // The user named a folder or mount, so notes about version numbers are left out.
    /** The user named this secret. An undelete is preferred to a new version. */
    EXACT_PATH,
    /** The user named this secret with {@code --overwrite}, which never undeletes. */
    EXACT_PATH_WITH_OVERWRITE
  }

  private final LiveSecret secret;
  private final SecretVersions versions;
  private final KvSecret wanted;
  private final SelectedBy selectedBy;

  /** The version limits that apply once the secret has the wanted settings. */
  private final KvVersionLimits newLimits;

  public SecretComparer(LiveSecret secret, KvSecret wanted, SelectedBy selectedBy) {
    this.secret = secret;
    this.versions = secret.versions();
    this.wanted = wanted;
    this.selectedBy = selectedBy;
    this.newLimits = secret.limitsWith(wanted.settings());
  }

  public DifferenceAndWrite compare() throws IOException, InterruptedException {
    Optional<JsonElement> value = secret.readCurrentValue(wanted);
    Difference settingsDiff = secret.compareSettings(wanted.settings());
    boolean undeletes = settingsDiff.state() == State.SAME && shouldUndelete();

    Difference difference =
        undeletes ? secret.undeleteDifference() : describeWrite(value, settingsDiff);
    difference = difference.plusOmissions(settingsDiff.omissions());
    if (!secret.isWantedValue(value, wanted)
        && !isSnapshotVersionCurrent()
        && secret.losesCurrentVersion(newLimits)) {
      difference = difference.plusFlag(Difference.WriteFlag.EVICTS_CURRENT_VERSION);
    }
    // For an existing KV v2 secret, the hash lets the run detect a write since planning.
    if (secret.hasMetadata() && difference.state() != State.SAME) {
      boolean keepsHistory =
          settingsDiff.state() == State.SAME && (undeletes || writeKeepsCurrentVersion());
      difference =
          difference
              .plusLiveValuesHash(List.of(settingsDiff.liveValuesHash(), versions.currentNumber()))
              .withHistoryKept(keepsHistory);
    }
    difference =
        difference
            .plusOmissions(destroyedVersionsNotes())
            .withEvictionRated(this::mayBeNewerThanWanted);
    return new DifferenceAndWrite(difference, undeletes ? secret::undelete : () -> write(value));
  }

  /** With {@code --to}, the versions belong to another secret, so their dates prove nothing. */
  private boolean mayBeNewerThanWanted(long version) {
    return !secret.isAt(wanted.path())
        || versions.createdTime(version).isAfter(wanted.writtenAtOrMin());
  }

  private boolean isSnapshotVersionCurrent() {
    return secret.findSnapshotVersion(wanted).equals(Optional.of(versions.currentNumber()));
  }

  private boolean shouldUndelete() throws IOException, InterruptedException {
    return selectedBy == SelectedBy.EXACT_PATH
        && isSnapshotVersionCurrent()
        && secret.canUndelete();
  }

  private boolean writeKeepsCurrentVersion() {
    return versions.currentNumber() == 0 || secret.currentLimits().surelyKeepsCurrentVersion();
  }

  /** Makes the write that {@link #describeWrite} predicts, so change the two together. */
  private void write(Optional<JsonElement> comparedValue) throws IOException, InterruptedException {
    boolean needsVersion =
        !secret.isVersioned()
            || !secret.isWantedValue(comparedValue, wanted)
            || newVersionStopsDeletion();
    secret.write(wanted.settings(), needsVersion ? Optional.of(wanted) : Optional.empty());
  }

  private Difference describeWrite(Optional<JsonElement> value, Difference settingsDiff) {
    List<FieldDiff> changedSettings = secret.hasMetadata() ? settingsDiff.fieldDiffs() : List.of();
    if (secret.isWantedValue(value, wanted)) {
      return describeSameValue(changedSettings);
    }
    List<Note> notes = new ArrayList<>(newVersionNotes(changedSettings));
    notes.addAll(secret.evictionNotes(newLimits, value.isPresent()));
    if (value.isEmpty()) {
      return Difference.of(State.MISSING, notes).plusFieldDiffs(State.MISSING, changedSettings);
    }

    boolean losesValue = !secret.isVersioned() || newLimits.likelyLosesCurrentVersion();
    notes.add(losesValue ? SideEffect.LOSES_VALUE.note() : secret.keepsVersionNote(newLimits));
    // Raising max_versions from 1 also requires --overwrite, because a revert would set it back
    // to 1 and evict the older versions.
    State state =
        losesValue || newLimits.isOldOrNewLimitOne() ? State.WOULD_OVERWRITE : State.DIFFERENT;
    JsonObject currentFields = value.get() instanceof JsonObject object ? object : new JsonObject();
    return Difference.of(state, notes)
        .plusFieldDiffs(
            state,
            FieldDiffs.betweenSecrets(
                currentFields.asMap(), wanted.data().asMap(), secret::isSameValue))
        .plusFieldDiffs(state, changedSettings)
        .withKeptVersion(losesValue ? Optional.empty() : secret.findKeptVersion(newLimits))
        .plusLiveValuesHash(value.get());
  }

  /** Describes a secret with the wanted value, whose settings or deletion time may still differ. */
  private Difference describeSameValue(List<FieldDiff> changedSettings) {
    Optional<Note> limitWarning = newLimits.loweredLimitWarning(versions.count());
    boolean keepsSettings = changedSettings.isEmpty() && limitWarning.isEmpty();
    List<Note> notes = new ArrayList<>(limitWarning.stream().toList());

    Optional<Instant> deletionTime = unwantedDeletionTime();
    if (newVersionStopsDeletion()) {
      notes.add(SideEffect.REPLACES_EXPIRING_VERSION.note());
      notes.addAll(versions.evictionNotes(newLimits));
    } else if (deletionTime.isPresent() && keepsSettings) {
      // A new version would expire too, so only warn.
      return Difference.of(
          State.SAME, List.of(OmissionReason.SCHEDULED_DELETION.note(deletionTime.get())));
    } else if (deletionTime.isPresent()) {
      notes.add(SideEffect.REPLACES_EXPIRING_VERSION.note());
    }
    // The state is DIFFERENT only if there are changed settings or notes, and otherwise SAME.
    return Difference.ofFields(State.DIFFERENT, changedSettings)
        .plusRemarks(State.DIFFERENT, notes);
  }

  private List<Note> newVersionNotes(List<FieldDiff> changedSettings) {
    List<Note> notes = new ArrayList<>();
    newLimits.loweredLimitWarning(versions.count()).ifPresent(notes::add);
    newLimits.autoDeleteNote().ifPresent(notes::add);
    Optional<Long> destroyed = secret.findSnapshotVersion(wanted).filter(versions::isDestroyed);
    destroyed.map(SideEffect.FROM_DESTROYED_VERSION::note).ifPresent(notes::add);

    boolean isFirstVersion = secret.isVersioned() && versions.currentNumber() == 0;
    if (isFirstVersion && secret.hasMetadata() && changedSettings.isEmpty()) {
      notes.add(SideEffect.HAS_NO_VERSION.note());
    }
    long oldNumber =
        wanted.versionMetadata().map(version -> version.get("version").getAsLong()).orElse(1L);
    if (isFirstVersion && oldNumber > 1 && selectedBy != SelectedBy.PREFIX) {
      notes.add(SideEffect.RENUMBERED.note(oldNumber));
    }
    return notes;
  }

  /**
   * Reports the destroyed versions before the snapshot's version, if the live secret's history
   * contains that version. Otherwise, the version numbers of the two secrets are unrelated.
   */
  private List<Note> destroyedVersionsNotes() {
    List<Long> destroyed =
        secret.findSnapshotVersion(wanted).map(versions::destroyedBefore).orElse(List.of());
    if (selectedBy == SelectedBy.PREFIX || destroyed.isEmpty()) {
      return List.of();
    }
    return List.of(MergeSkipReason.DESTROYED_VERSIONS.noteWithValues(destroyed));
  }

  /**
   * Returns whether writing the same value again saves it from a scheduled deletion. Vault sets a
   * version's deletion time when it is written, so new settings alone wouldn't.
   */
  private boolean newVersionStopsDeletion() {
    return unwantedDeletionTime().isPresent() && newLimits.autoDeleteNote().isEmpty();
  }

  /** Returns the current version's deletion time, unless the snapshot's version had one too. */
  private Optional<Instant> unwantedDeletionTime() {
    Optional<String> oldTime =
        wanted.versionMetadata().map(json -> json.get("deletion_time").getAsString());
    boolean wasScheduled = !oldTime.orElse("").isEmpty();
    if (!secret.hasMetadata() || wasScheduled) {
      return Optional.empty();
    }
    return versions.deletionTime(versions.currentNumber());
  }
}
