package vaultsnapshot.recovery.recover.model;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;

/**
 * Which fields and version of a single KV secret the user has chosen to recover.
 *
 * <p>{@code SecretEdit} applies the choice to the current value. A live version needs no snapshot,
 * so a saved plan for it has no secret key, and that plan's MACs must not cover secret values.
 *
 * @param fields the top-level fields to recover, or an empty list for the whole value
 * @param liveVersion a version that the running cluster retains, to recover instead of a snapshot's
 * @param wantsAllMissingFields whether the CLI filled {@code fields} with those that the current
 *     value lacks. Whoever switches to another version or snapshot must then find them again
 */
public record KvChoice(
    List<String> fields, Optional<LiveVersion> liveVersion, boolean wantsAllMissingFields) {

  public static final KvChoice WHOLE_VALUE = new KvChoice(List.of(), Optional.empty());

  /** A version in the running cluster. Numbers can be reused, so its time is pinned once known. */
  public record LiveVersion(long number, Optional<Instant> writtenAt) {

    public boolean matches(KvVersion version) {
      return number == version.number() && writtenAt.map(version.writtenAt()::equals).orElse(true);
    }
  }

  public KvChoice {
    fields = fields.stream().distinct().sorted().toList();
  }

  public KvChoice(List<String> fields, Optional<LiveVersion> liveVersion) {
    this(fields, liveVersion, /* wantsAllMissingFields= */ false);
  }

  public boolean hasFieldsOrLiveVersion() {
    return hasChosenFields() || liveVersion.isPresent();
  }

  public boolean hasChosenFields() {
    return !fields.isEmpty();
  }

  public KvChoice withLiveVersion(KvVersion version) {
    return new KvChoice(
        fields,
        Optional.of(new LiveVersion(version.number(), Optional.of(version.writtenAt()))),
        wantsAllMissingFields);
  }

  public List<String> fieldsMissingFrom(JsonObject value) {
    return fields.stream().filter(field -> !value.has(field)).toList();
  }

  public JsonObject chosenFieldsOf(JsonObject value) {
    JsonObject chosenFields = value.deepCopy();
    if (hasChosenFields()) {
      chosenFields.keySet().retainAll(fields);
    }
    return chosenFields;
  }
}
