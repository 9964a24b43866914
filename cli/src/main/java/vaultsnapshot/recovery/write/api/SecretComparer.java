package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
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
  /** How the user has asked for the secret. */
  public enum SelectedBy {
    PREFIX,
    /** The result has more detailed notes, and prefers an undelete to a new version. */
    EXACT_PATH,
    /** The result has more detailed notes, but never undeletes. */
    EXACT_PATH_WITH_OVERWRITE
  }

  private final LiveSecret liveSecret;
  private final SecretVersions versions;
  private final KvSecret wanted;
  private final SelectedBy selectedBy;

  /** The version limits that apply once the secret has the wanted settings. */
  private final KvVersionLimits limits;

  public SecretComparer(LiveSecret liveSecret, KvSecret wanted, SelectedBy selectedBy) {
    this.liveSecret = liveSecret;
    this.versions = liveSecret.versions();
    this.wanted = wanted;
    this.selectedBy = selectedBy;
    this.limits = liveSecret.limitsWith(wanted.settings());
  }

  public LiveComparison compare() throws IOException, InterruptedException {
    Optional<JsonElement> value = liveSecret.readValue(wanted);
    Difference settingsDifference = liveSecret.compareSettings(wanted.settings());
    boolean undeletes = settingsDifference.state() == State.SAME && shouldUndelete();

    Difference difference =
        undeletes ? liveSecret.describeUndelete() : describeWrite(value, settingsDifference);
    difference = difference.withOmissions(settingsDifference.omissions());
    // For an existing KV v2 secret, the hash lets the run detect a write since planning.
    if (liveSecret.hasMetadata() && difference.state() != State.SAME) {
      boolean keepsHistory =
          settingsDifference.state() == State.SAME && (undeletes || writeKeepsCurrentVersion());
      difference =
          difference
              .withLiveValuesHashed(
                  List.of(settingsDifference.liveValuesHash(), versions.current()))
              .withEffectOnHistory(keepsHistory);
    }
    difference = difference.withOmissions(destroyedVersionsNotes());
    return new LiveComparison(difference, undeletes ? liveSecret::undelete : () -> write(value));
  }

  private boolean shouldUndelete() throws IOException, InterruptedException {
    boolean isCurrentVersion =
        liveSecret.findMatchingVersion(wanted).equals(Optional.of(versions.current()));
    // A secret with its own delete_version_after gets a new version, even if the mount turns expiry
    // off. Plans saved by earlier releases have that write, and must still match.
    return selectedBy == SelectedBy.EXACT_PATH
        && isCurrentVersion
        && KvVersionLimits.versionLifetime(wanted.settings(), /* engineConfig= */ Json.of())
            .isEmpty()
        && liveSecret.canUndelete();
  }

  private boolean writeKeepsCurrentVersion() throws IOException, InterruptedException {
    return versions.current() == 0
        || liveSecret.surelyKeepsCurrentVersion(liveSecret.currentLimits());
  }

  /** Makes the write that {@link #describeWrite} predicts, so change the two together. */
  private void write(Optional<JsonElement> comparedValue) throws IOException, InterruptedException {
    boolean needsVersion =
        !liveSecret.isVersioned()
            || !liveSecret.isWantedValue(comparedValue, wanted)
            || newVersionStopsDeletion();
    liveSecret.write(wanted.settings(), needsVersion ? Optional.of(wanted) : Optional.empty());
  }

  private Difference describeWrite(Optional<JsonElement> value, Difference settingsDifference)
      throws IOException, InterruptedException {
    List<FieldDiff> changedSettings =
        liveSecret.hasMetadata() ? settingsDifference.fieldDiffs() : List.of();
    if (liveSecret.isWantedValue(value, wanted)) {
      return describeSameValue(changedSettings);
    }
    List<Note> notes = new ArrayList<>(newVersionNotes(changedSettings));
    notes.addAll(liveSecret.evictionNotes(limits, value.isPresent()));
    if (value.isEmpty()) {
      return Difference.of(State.MISSING, notes).withFields(State.MISSING, changedSettings);
    }

    boolean losesValue = !liveSecret.isVersioned() || limits.losesCurrentVersion();
    notes.add(losesValue ? SideEffect.LOSES_VALUE.note() : liveSecret.keptVersionNote(limits));
    // Raising max_versions from 1 also requires --overwrite, because a revert would set it back
    // to 1 and evict the older versions.
    State state =
        losesValue || limits.hasLimitOfOne() ? State.WOULD_DESTROY_VALUE : State.DIFFERENT;
    JsonObject currentFields = value.get() instanceof JsonObject object ? object : new JsonObject();
    return Difference.of(state, notes)
        .withFields(
            state,
            FieldDiffs.betweenSecrets(
                currentFields.asMap(), wanted.data().asMap(), liveSecret::isSameValue))
        .withFields(state, changedSettings)
        .withFormerVersion(losesValue ? Optional.empty() : liveSecret.formerVersion(limits))
        .withLiveValuesHashed(value.get());
  }

  /** Describes a secret with the wanted value, whose settings or deletion time may still differ. */
  private Difference describeSameValue(List<FieldDiff> changedSettings) {
    Optional<Note> limitWarning = limits.loweredLimitWarning(versions.count());
    boolean keepsSettings = changedSettings.isEmpty() && limitWarning.isEmpty();
    List<Note> notes = new ArrayList<>(limitWarning.stream().toList());

    Optional<Instant> deletionTime = unwantedDeletionTime();
    if (newVersionStopsDeletion()) {
      notes.add(SideEffect.REPLACES_EXPIRING_VERSION.note());
      notes.addAll(versions.evictionNotes(limits));
    } else if (deletionTime.isPresent() && keepsSettings) {
      // A new version would expire too, so only warn.
      return Difference.of(
          State.SAME, List.of(OmissionReason.SCHEDULED_DELETION.note(deletionTime.get())));
    } else if (deletionTime.isPresent()) {
      notes.add(SideEffect.REPLACES_EXPIRING_VERSION.note());
    }
    return Difference.ofFields(State.DIFFERENT, changedSettings)
        .withRemarks(State.DIFFERENT, notes);
  }

  private List<Note> newVersionNotes(List<FieldDiff> changedSettings) {
    List<Note> notes = new ArrayList<>();
    limits.loweredLimitWarning(versions.count()).ifPresent(notes::add);
    limits.expiryNote().ifPresent(notes::add);
    Optional<Long> destroyed = liveSecret.findMatchingVersion(wanted).filter(versions::isDestroyed);
    destroyed.map(SideEffect.FROM_DESTROYED_VERSION::note).ifPresent(notes::add);

    boolean isFirstVersion = liveSecret.isVersioned() && versions.current() == 0;
    if (isFirstVersion && liveSecret.hasMetadata() && changedSettings.isEmpty()) {
      notes.add(SideEffect.HAS_NO_VERSION.note());
    }
    long snapshotVersion =
        wanted.metadata().map(version -> version.get("version").getAsLong()).orElse(1L);
    if (isFirstVersion && snapshotVersion > 1 && selectedBy != SelectedBy.PREFIX) {
      notes.add(SideEffect.RENUMBERED.note(snapshotVersion));
    }
    return notes;
  }

  /**
   * Reports the destroyed versions before the snapshot's version, if the live secret's history
   * contains that version. Otherwise, the version numbers of the two secrets are unrelated.
   */
  private List<Note> destroyedVersionsNotes() {
    List<Long> destroyedVersions =
        liveSecret.findMatchingVersion(wanted).map(versions::destroyedBefore).orElse(List.of());
    if (selectedBy == SelectedBy.PREFIX || destroyedVersions.isEmpty()) {
      return List.of();
    }
    return List.of(MergeSkipReason.DESTROYED_VERSIONS.noteWithValues(destroyedVersions));
  }

  /**
   * Returns whether writing the same value again saves it from a scheduled deletion. Vault sets a
   * version's deletion time when it is written, so new settings alone wouldn't.
   */
  private boolean newVersionStopsDeletion() {
    return unwantedDeletionTime().isPresent() && limits.expiryNote().isEmpty();
  }

  /** Returns the current version's deletion time, unless the snapshot's version had one too. */
  private Optional<Instant> unwantedDeletionTime() {
    Optional<String> oldTime =
        wanted.metadata().map(json -> json.get("deletion_time").getAsString());
    boolean wasScheduled = !oldTime.orElse("").isEmpty();
    if (!liveSecret.hasMetadata() || wasScheduled) {
      return Optional.empty();
    }
    return versions.deletionTime(versions.current());
  }
}
