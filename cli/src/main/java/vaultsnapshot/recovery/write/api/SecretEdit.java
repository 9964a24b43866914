package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;

/**
 * Writes chosen fields, or an earlier version, over a KV secret's current value, and leaves its
 * metadata alone. It sends the whole value, because a PATCH would merge nested objects and drop
 * nulls.
 */
public final class SecretEdit {
  private final LiveSecretReader targetReader;
  private final LiveSecret secret;
  private final List<String> chosenFields; // Top-level fields only.

  /** Reads the metadata. Without {@code chosenFields}, the edit replaces the whole value. */
  public SecretEdit(
      LiveSecretReader targetReader, JsonObject engineConfig, List<String> chosenFields)
      throws IOException, InterruptedException {
    this.targetReader = targetReader;
    this.secret = new LiveSecret(targetReader.engine(), targetReader.name(), engineConfig);
    this.chosenFields = chosenFields;
  }

  /** Returns the fields that may have lost digits if KV v2's API returned this value. */
  public static List<String> possiblyRoundedFields(JsonObject value) {
    return value.keySet().stream()
        .filter(name -> RetainedVersion.mayBeRounded(value.get(name)))
        .sorted()
        .toList();
  }

  /**
   * Compares with a snapshot's value, which must have all chosen fields.
   *
   * @param isSameMount whether the value comes from this mount, so that version numbers are
   *     comparable
   */
  public LiveComparison compareWithSnapshot(KvSecret source, boolean isSameMount)
      throws IOException, InterruptedException {
    List<Note> notes =
        new ArrayList<>(adaptWarningsToFieldEdit(secret.laterWritesWarning(source, isSameMount)));
    Optional<Long> destroyed = secret.findMatchingVersion(source).filter(secret::isDestroyed);
    destroyed.map(SideEffect.FROM_DESTROYED_VERSION::note).ifPresent(notes::add);
    return compare(source.data(), /* unroundedFields= */ chosenFields, notes);
  }

  /** Compares with one of the secret's own versions, which must have all chosen fields. */
  public LiveComparison compareWithVersion(KvVersion version, JsonObject value)
      throws IOException, InterruptedException {
    SecretVersions versions = secret.versions();
    List<Note> notes = new ArrayList<>();
    notes.add(
        SideEffect.FROM_LIVE_VERSION.note(
            version.number(), version.writtenAt().truncatedTo(ChronoUnit.SECONDS)));
    notes.addAll(adaptWarningsToFieldEdit(versions.laterWritesWarning(version.number())));
    // This value has come through the API, so any of its fields may be rounded.
    LiveComparison comparison = compare(value, /* unroundedFields= */ List.of(), notes);

    // A version that someone has deleted since the plan must not come back. The write only happens
    // if the difference's hash is still as planned, so include this fact in the hash.
    boolean isStillReadable =
        versions.hasVersionCreatedAt(version.number(), version.writtenAt())
            && versions.isReadable(version.number());
    return comparison.withDifference(
        comparison.difference().withLiveValuesHashed(Boolean.toString(isStillReadable)));
  }

  private boolean replacesWholeValue() {
    return chosenFields.isEmpty();
  }

  /** Writing single fields doesn't revert the later writes, so only say how many there are. */
  private List<Note> adaptWarningsToFieldEdit(List<Note> revertsWritesWarnings) {
    if (replacesWholeValue()) {
      return revertsWritesWarnings;
    }
    List<Note> adaptedWarnings = new ArrayList<>();
    for (Note warning : revertsWritesWarnings) {
      long writeCount = warning.number(0);
      adaptedWarnings.add(SideEffect.HAS_LATER_VERSIONS.note(writeCount));
    }
    return adaptedWarnings;
  }

  /**
   * Compares the current value with the result of the edit.
   *
   * @param unroundedFields the fields of that result that haven't come through KV v2's API, which
   *     rounds long numbers
   */
  private LiveComparison compare(
      JsonObject source, List<String> unroundedFields, List<Note> sourceNotes)
      throws IOException, InterruptedException {
    // Read the version that check-and-set will name, even if another has followed it.
    Optional<JsonObject> currentValue =
        secret.isVersioned()
            ? targetReader.read(secret.versions().current())
            : targetReader.readCurrent();
    if (currentValue.isEmpty() && !replacesWholeValue()) {
      return LiveComparison.withoutWrite(
          Difference.notWrittenBecause(ItemProblem.NO_CURRENT_VALUE.note()));
    }
    JsonObject wantedValue =
        replacesWholeValue() ? source : withChosenFields(currentValue.orElseThrow(), source);
    List<FieldDiff> edits =
        targetReader.diffFields(currentValue.orElseGet(JsonObject::new), wantedValue);
    if (currentValue.isPresent() && edits.isEmpty()) {
      return LiveComparison.withoutWrite(Difference.SAME);
    }

    List<Note> notes = new ArrayList<>(SideEffect.ONLY_FIELDS.noteListIfAny(chosenFields));
    notes.addAll(sourceNotes);
    notes.addAll(roundingWarning(wantedValue, unroundedFields));
    Difference difference =
        secret.isVersioned()
            ? describeNewVersion(currentValue, notes)
            : describeKvV1Write(currentValue, notes);
    return new LiveComparison(
        difference.withFields(difference.state(), edits), () -> writeValue(wantedValue));
  }

  private JsonObject withChosenFields(JsonObject currentValue, JsonObject source) {
    JsonObject editedValue = currentValue.deepCopy();
    chosenFields.forEach(field -> editedValue.add(field, source.get(field)));
    return editedValue;
  }

  private List<Note> roundingWarning(JsonObject wantedValue, List<String> unroundedFields) {
    if (!secret.isVersioned()) {
      return List.of();
    }
    List<String> roundedFields =
        possiblyRoundedFields(wantedValue).stream()
            .filter(name -> !unroundedFields.contains(name))
            .toList();
    return SideEffect.MAY_ROUND_NUMBERS.noteListIfAny(roundedFields);
  }

  /** KV v1 has no history, so the write destroys the current value. */
  private static Difference describeKvV1Write(Optional<JsonObject> currentValue, List<Note> notes) {
    return Difference.of(State.WOULD_DESTROY_VALUE, notes)
        .withRemarks(State.WOULD_DESTROY_VALUE, List.of(SideEffect.LOSES_VALUE.note()))
        .withLiveValuesHashed(currentValue);
  }

  private Difference describeNewVersion(Optional<JsonObject> currentValue, List<Note> leadingNotes)
      throws IOException, InterruptedException {
    SecretVersions versions = secret.versions();
    if (versions.current() == 0) {
      return Difference.notWrittenBecause(ItemProblem.NO_CURRENT_VALUE.note());
    }

    KvVersionLimits limits = secret.currentLimits();
    List<Note> notes = new ArrayList<>(leadingNotes);
    limits.expiryNote().ifPresent(notes::add);
    notes.addAll(secret.evictionNotes(limits, currentValue.isPresent()));
    State state;
    if (currentValue.isEmpty()) {
      state = State.MISSING; // The current version is deleted or destroyed.
    } else if (limits.losesCurrentVersion()) {
      state = State.WOULD_DESTROY_VALUE;
      notes.add(SideEffect.LOSES_VALUE.note());
    } else {
      state = State.DIFFERENT;
      notes.add(secret.keptVersionNote(limits));
    }

    // Hash which version is current instead of its value, which never changes. The reader of a plan
    // that is saved without keys could guess a value from its hash.
    List<Object> currentVersionId =
        List.of(
            targetReader.engine().uuid(),
            versions.current(),
            versions.createdTime(versions.current()));
    return Difference.of(state, notes)
        .withEffectOnHistory(secret.surelyKeepsCurrentVersion(limits))
        .withFormerVersion(secret.formerVersion(limits))
        .withLiveValuesHashed(currentVersionId);
  }

  private void writeValue(JsonObject value) throws IOException, InterruptedException {
    JsonObject noSettings = Json.of(); // Empty settings leave the secret's metadata alone.
    KvSecret version =
        new KvSecret(
            targetReader.name(),
            value,
            /* metadata= */ Optional.empty(),
            noSettings,
            /* isDeleted= */ false);
    secret.write(noSettings, Optional.of(version));
  }
}
