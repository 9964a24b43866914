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

  private final LiveSecretReader target;
  private final LiveSecret secret;
  private final List<String> fields;

  /**
   * Reads the secret's metadata.
   *
   * @param fields the top-level fields to replace, or an empty list to replace the whole value
   */
  public SecretEdit(LiveSecretReader target, JsonObject engineConfig, List<String> fields)
      throws IOException, InterruptedException {
    this.target = target;
    this.secret = new LiveSecret(target.engine(), target.name(), engineConfig);
    this.fields = fields;
  }

  /**
   * Returns the names of the fields that may have lost digits if KV v2's API returned this value.
   */
  public static List<String> roundedIn(JsonObject value) {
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
  public LiveComparison fromSnapshot(KvSecret source, boolean isSameMount)
      throws IOException, InterruptedException {
    List<Note> notes =
        new ArrayList<>(adaptWarningsToFieldEdit(secret.laterWritesWarning(source, isSameMount)));
    secret
        .versionOf(source)
        .filter(secret::isDestroyed)
        .map(SideEffect.FROM_DESTROYED_VERSION::note)
        .ifPresent(notes::add);
    return compare(source.data(), fields, notes);
  }

  /**
   * Compares with the value of one of the secret's own versions, which must have all chosen fields.
   */
  public LiveComparison fromVersion(KvVersion version, JsonObject value)
      throws IOException, InterruptedException {
    SecretVersions versions = secret.versions();
    List<Note> notes = new ArrayList<>();
    notes.add(
        SideEffect.FROM_LIVE_VERSION.note(
            version.number(), version.writtenAt().truncatedTo(ChronoUnit.SECONDS)));
    notes.addAll(adaptWarningsToFieldEdit(versions.laterWritesWarning(version.number())));
    LiveComparison comparison = compare(value, List.of(), notes);
    // A version that someone has deleted since the plan must not come back.
    boolean isHeld =
        versions.contains(version.number(), version.writtenAt())
            && versions.isReadable(version.number());
    return comparison.with(comparison.difference().withLiveValuesHashed(Boolean.toString(isHeld)));
  }

  private List<Note> adaptWarningsToFieldEdit(List<Note> reverted) {
    return fields.isEmpty()
        ? reverted
        : reverted.stream()
            .map(note -> SideEffect.HAS_LATER_VERSIONS.note(note.number(0)))
            .toList();
  }

  private LiveComparison compare(
      JsonObject source, List<String> unroundedFields, List<Note> aboutSource)
      throws IOException, InterruptedException {
    boolean isVersioned = target.engine().isVersioned();
    // Read the version that check-and-set will name, even if another has followed it.
    Optional<JsonObject> current =
        isVersioned ? target.read(secret.versions().current()) : target.readCurrent();
    if (current.isEmpty() && !fields.isEmpty()) {
      return LiveComparison.of(Difference.notWrittenBecause(ItemProblem.NO_CURRENT_VALUE.note()));
    }
    JsonObject wanted = fields.isEmpty() ? source : current.orElseThrow().deepCopy();
    fields.forEach(field -> wanted.add(field, source.get(field)));
    List<FieldDiff> edits = target.edits(current.orElseGet(JsonObject::new), wanted);
    if (current.isPresent() && edits.isEmpty()) {
      return LiveComparison.of(Difference.SAME);
    }
    List<Note> notes = new ArrayList<>(SideEffect.ONLY_FIELDS.noteIfAny(fields));
    notes.addAll(aboutSource);
    notes.addAll(
        SideEffect.MAY_ROUND_NUMBERS.noteIfAny(
            roundedIn(wanted).stream()
                .filter(name -> isVersioned && !unroundedFields.contains(name))
                .toList()));
    Difference difference =
        isVersioned
            ? newVersion(current.isPresent(), notes)
            : Difference.of(State.LOSES_VALUE, notes)
                .withRemarks(State.LOSES_VALUE, List.of(SideEffect.LOSES_VALUE.note()))
                .withLiveValuesHashed(current);
    KvSecret written = new KvSecret(target.name(), wanted, Optional.empty(), Json.of(), false);
    return new LiveComparison(
        difference.withFields(difference.state(), edits),
        () -> secret.write(Json.of(), Optional.of(written)));
  }

  private Difference newVersion(boolean hasValue, List<Note> first)
      throws IOException, InterruptedException {
    SecretVersions versions = secret.versions();
    if (versions.current() == 0) {
      return Difference.notWrittenBecause(ItemProblem.NO_CURRENT_VALUE.note());
    }
    KvVersionLimits limits = secret.currentLimits();
    boolean losesValue = hasValue && limits.losesCurrentVersion();
    List<Note> notes = new ArrayList<>(first);
    limits.expiryNote().ifPresent(notes::add);
    notes.addAll(secret.evictionNotes(limits, hasValue));
    State state = State.MISSING;
    if (hasValue) {
      state = losesValue ? State.LOSES_VALUE : State.DIFFERENT;
      notes.add(losesValue ? SideEffect.LOSES_VALUE.note() : secret.keptVersionNote(limits));
    }
    // Hash no value, because a plan that is saved without keys would let its reader guess it. A
    // version's value never changes.
    return Difference.of(state, notes)
        .withEffectOnHistory(secret.surelyKeepsCurrentVersion(limits))
        .withFormerVersion(secret.formerVersion(limits))
        .withLiveValuesHashed(
            List.of(
                target.engine().uuid(),
                versions.current(),
                versions.createdTime(versions.current())));
  }
}
