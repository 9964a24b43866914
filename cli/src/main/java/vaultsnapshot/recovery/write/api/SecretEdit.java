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
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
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
  private final LiveSecretReader reader;
  private final LiveSecret secret;
  private final List<String> chosenFields; // Top-level fields only.

  /** Reads the metadata. Without {@code chosenFields}, the edit replaces the whole value. */
  public SecretEdit(LiveSecretReader reader, KvEngineLimits engineLimits, List<String> chosenFields)
      throws IOException, InterruptedException {
    this.reader = reader;
    this.secret = new LiveSecret(reader.engine(), reader.name(), engineLimits);
    this.chosenFields = chosenFields;
  }

  /** Returns the fields that may have lost digits if KV v2's API returned this value. */
  public static List<String> possiblyRoundedFields(JsonObject value) {
    return value.keySet().stream().filter(name -> mayBeRounded(value.get(name))).sorted().toList();
  }

  /** KV v2 rounds long numbers in its responses, so writing them back could change them. */
  private static boolean mayBeRounded(JsonElement value) {
    return switch (value) {
      case JsonObject object -> object.asMap().values().stream().anyMatch(SecretEdit::mayBeRounded);
      case JsonArray array -> array.asList().stream().anyMatch(SecretEdit::mayBeRounded);
      case JsonPrimitive primitive ->
          primitive.isNumber() && !primitive.getAsString().matches("-?\\d{1,15}");
      default -> false;
    };
  }

  /**
   * Compares with a snapshot's value, which must have all chosen fields.
   *
   * @param isSameMount whether the value comes from this mount, so that version numbers are
   *     comparable
   */
  public DifferenceAndWrite compareWithSnapshot(KvSecret source, boolean isSameMount)
      throws IOException, InterruptedException {
    List<Note> notes =
        new ArrayList<>(adaptNotesToFieldEdit(secret.laterWriteNotes(source, isSameMount)));
    Optional<Long> destroyed = secret.findSnapshotVersion(source).filter(secret::isDestroyed);
    destroyed.map(SideEffect.FROM_DESTROYED_VERSION::note).ifPresent(notes::add);
    return rateEviction(
        compare(source.data(), /* unroundedFields= */ chosenFields, notes),
        source.writtenAtOrMin());
  }

  private DifferenceAndWrite rateEviction(DifferenceAndWrite comparison, Instant sourceWrittenAt) {
    return comparison.withDifference(
        comparison
            .difference()
            .withEvictionRated(
                number -> secret.versions().createdTime(number).isAfter(sourceWrittenAt)));
  }

  /** Compares with one of the secret's own versions, which must have all chosen fields. */
  public DifferenceAndWrite compareWithVersion(KvVersion version, JsonObject value)
      throws IOException, InterruptedException {
    SecretVersions versions = secret.versions();
    List<Note> notes = new ArrayList<>();
    notes.add(
        SideEffect.FROM_LIVE_VERSION.note(
            version.number(), version.writtenAt().truncatedTo(ChronoUnit.SECONDS)));
    notes.addAll(adaptNotesToFieldEdit(versions.laterWriteNotes(version.number())));
    // This value has come through the API, so any of its fields may be rounded.
    DifferenceAndWrite comparison =
        rateEviction(compare(value, /* unroundedFields= */ List.of(), notes), version.writtenAt());

    // A version that someone has deleted since the plan must not come back. The write only happens
    // if the difference's hash is still as planned, so include this fact in the hash.
    boolean isStillReadable =
        versions.hasVersionCreatedAt(version.number(), version.writtenAt())
            && versions.isReadable(version.number());
    return comparison.withDifference(
        comparison.difference().plusLiveValuesHash(Boolean.toString(isStillReadable)));
  }

  private boolean replacesWholeValue() {
    return chosenFields.isEmpty();
  }

  /** Writing single fields doesn't revert the later writes, so only say how many there are. */
  private List<Note> adaptNotesToFieldEdit(List<Note> laterWriteNotes) {
    if (replacesWholeValue()) {
      return laterWriteNotes;
    }
    List<Note> adaptedNotes = new ArrayList<>();
    for (Note note : laterWriteNotes) {
      long writeCount = note.numberAt(0);
      adaptedNotes.add(SideEffect.HAS_LATER_VERSIONS.note(writeCount));
    }
    return adaptedNotes;
  }

  /**
   * Compares the current value with the result of the edit.
   *
   * @param unroundedFields the fields of that result that haven't come through KV v2's API, which
   *     rounds long numbers
   */
  private DifferenceAndWrite compare(
      JsonObject source, List<String> unroundedFields, List<Note> sourceNotes)
      throws IOException, InterruptedException {
    // Read the version that check-and-set will name, even if another has followed it.
    Optional<JsonObject> current =
        secret.isVersioned()
            ? reader.read(secret.versions().currentNumber())
            : reader.readCurrent();
    if (current.isEmpty() && !replacesWholeValue()) {
      return DifferenceAndWrite.withNoOpWrite(
          Difference.wontWrite(ItemProblem.NO_CURRENT_VALUE.note()));
    }
    JsonObject wanted =
        replacesWholeValue() ? source : withChosenFields(current.orElseThrow(), source);
    List<FieldDiff> edits = reader.diffFields(current.orElseGet(JsonObject::new), wanted);
    if (current.isPresent() && edits.isEmpty()) {
      return DifferenceAndWrite.withNoOpWrite(Difference.SAME);
    }

    List<Note> notes = new ArrayList<>(SideEffect.ONLY_FIELDS.noteIfAny(chosenFields));
    notes.addAll(sourceNotes);
    notes.addAll(roundingWarning(wanted, unroundedFields));
    Difference difference =
        secret.isVersioned()
            ? describeNewVersion(current, notes)
            : describeKvV1Write(current, notes);
    return new DifferenceAndWrite(
        difference.plusFieldDiffs(difference.state(), edits), () -> writeValue(wanted));
  }

  private JsonObject withChosenFields(JsonObject current, JsonObject source) {
    JsonObject editedValue = current.deepCopy();
    chosenFields.forEach(field -> editedValue.add(field, source.get(field)));
    return editedValue;
  }

  private List<Note> roundingWarning(JsonObject wanted, List<String> unroundedFields) {
    if (!secret.isVersioned()) {
      return List.of();
    }
    List<String> roundedFields =
        possiblyRoundedFields(wanted).stream()
            .filter(name -> !unroundedFields.contains(name))
            .toList();
    return SideEffect.MAY_ROUND_NUMBERS.noteIfAny(roundedFields);
  }

  /** KV v1 has no history, so the write destroys the current value. */
  private static Difference describeKvV1Write(Optional<JsonObject> current, List<Note> notes) {
    return Difference.of(State.WOULD_OVERWRITE, notes)
        .plusRemarks(State.WOULD_OVERWRITE, List.of(SideEffect.LOSES_VALUE.note()))
        .plusLiveValuesHash(current);
  }

  private Difference describeNewVersion(Optional<JsonObject> current, List<Note> leadingNotes) {
    SecretVersions versions = secret.versions();
    if (versions.currentNumber() == 0) {
      return Difference.wontWrite(ItemProblem.NO_CURRENT_VALUE.note());
    }

    KvVersionLimits limits = secret.currentLimits();
    List<Note> notes = new ArrayList<>(leadingNotes);
    limits.autoDeleteNote().ifPresent(notes::add);
    notes.addAll(secret.evictionNotes(limits, current.isPresent()));
    State state;
    if (current.isEmpty()) {
      state = State.MISSING; // The current version is deleted or destroyed.
    } else if (limits.likelyLosesCurrentVersion()) {
      state = State.WOULD_OVERWRITE;
      notes.add(SideEffect.LOSES_VALUE.note());
    } else {
      state = State.DIFFERENT;
      notes.add(secret.keepsVersionNote(limits));
    }

    // A version's value never changes, so hash only which version is current. If a plan is saved
    // without keys, anyone who has the file could guess a value from its hash.
    List<Object> currentVersionId =
        List.of(
            reader.engine().uuid(),
            versions.currentNumber(),
            versions.createdTime(versions.currentNumber()));
    Difference difference = Difference.of(state, notes);
    if (secret.losesCurrentVersion(limits)) {
      difference = difference.plusFlag(Difference.WriteFlag.EVICTS_CURRENT_VERSION);
    }
    return difference
        .withHistoryKept(limits.surelyKeepsCurrentVersion())
        .withKeptVersion(secret.findKeptVersion(limits))
        .plusLiveValuesHash(currentVersionId);
  }

  private void writeValue(JsonObject value) throws IOException, InterruptedException {
    JsonObject noSettings = Json.of(); // Empty settings leave the secret's metadata alone.
    KvSecret version =
        new KvSecret(
            reader.name(),
            value,
            /* versionMetadata= */ Optional.empty(),
            noSettings,
            /* isDeleted= */ false);
    secret.write(noSettings, Optional.of(version));
  }
}
