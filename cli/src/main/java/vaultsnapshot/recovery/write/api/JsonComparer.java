package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.compare.IdScanner;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.tasks.IoConsumer;

/** Compares and writes an item that is one JSON object in the API, such as a role or a policy. */
public final class JsonComparer {
  private final JsonObject wanted;
  private final FieldRules rules;
  private final Set<String> fieldsAbsentWhenUnset = new HashSet<>();

  /** {@code wanted} has the API's format. The rules must ignore fields that the server computes. */
  public JsonComparer(JsonObject wanted, FieldRules rules) {
    this.wanted = wanted;
    this.rules = rules;
  }

  /** Names fields that responses omit if unset. Other omitted fields count as unsupported. */
  public JsonComparer addFieldsAbsentWhenUnset(Collection<String> names) {
    fieldsAbsentWhenUnset.addAll(names);
    return this;
  }

  /** For an engine's settings, which always exist, and start with their default values. */
  public ApiItem toConfigItem(String name, MountClient engine) {
    return new ApiItem(
        name,
        targetPath -> {
          JsonObject live = engine.read(targetPath).orElse(Json.of());
          // By the time of the write, a missing engine is enabled, and its defaults are no loss.
          boolean isNewEngine = !engine.existedAtPlan() && hasOnlyDefaults(live);
          State stateIfDifferent = isNewEngine ? State.MISSING : State.WOULD_OVERWRITE;
          return compare(
              Optional.of(live), stateIfDifferent, body -> engine.write(targetPath, body));
        },
        /* differenceIfNoMount= */ () ->
            hasOnlyDefaults(wanted) ? Difference.SAME : Difference.MISSING);
  }

  private boolean hasOnlyDefaults(JsonObject settings) {
    return rules.differingFields(settings, Json.of()).isEmpty();
  }

  /**
   * Compares the wanted item with the one that the server has now.
   *
   * @param write sends the request that writes the item. The body that it receives also clears the
   *     fields that are set only in the server's current item
   */
  public DifferenceAndWrite compare(
      Optional<JsonObject> live, State stateIfDifferent, IoConsumer<JsonObject> write) {
    if (live.isEmpty()) {
      return new DifferenceAndWrite(
          Difference.MISSING.plusFieldDiffs(
              State.MISSING, FieldDiffs.forRecreatedItem(rules, wanted)),
          IdChanges.ofReferences(Set.of(), IdScanner.referencesIn(wanted)),
          () -> write.accept(wanted.deepCopy()));
    }
    return new DifferenceAndWrite(
        differenceFromLive(live.get(), stateIfDifferent),
        IdChanges.ofReferences(IdScanner.referencesIn(live.get()), IdScanner.referencesIn(wanted)),
        () -> write.accept(fullBodyWithResets(live.get())));
  }

  public Difference differenceFromLive(JsonObject live, State stateIfDifferent) {
    JsonObject supported = wantedFieldsSupportedBy(live);

    List<JsonElement> replacedValues =
        rules.differingFields(live, supported).stream()
            .map(name -> rules.normalizedValue(live, name))
            .toList();
    return Difference.ofFields(stateIfDifferent, FieldDiffs.between(rules, live, supported))
        .plusLiveValuesHash(replacedValues)
        .plusOmissions(
            OmissionReason.UNSUPPORTED_FIELDS.noteIfAny(rules.differingFields(wanted, supported)));
  }

  /** Has only the fields that differ, for endpoints that leave omitted fields unchanged. */
  public JsonObject patchBodyFor(JsonObject live) {
    JsonObject body = new JsonObject();
    for (String name : rules.differingFields(live, wantedFieldsSupportedBy(live))) {
      JsonElement value = rules.normalizedValue(wanted, name);
      body.add(
          name,
          value.isJsonNull() ? emptyValueOfSameType(rules.normalizedValue(live, name)) : value);
    }
    return body;
  }

  private JsonObject fullBodyWithResets(JsonObject live) {
    JsonObject body = wanted.deepCopy();
    body.asMap().putAll(patchBodyFor(live).asMap());
    return body;
  }

  private JsonObject wantedFieldsSupportedBy(JsonObject live) {
    JsonObject supported = wanted.deepCopy();
    supported.keySet().removeIf(name -> !live.has(name) && !fieldsAbsentWhenUnset.contains(name));
    return supported;
  }

  private static JsonElement emptyValueOfSameType(JsonElement value) {
    return switch (value) {
      case JsonArray _ -> new JsonArray();
      case JsonObject _ -> new JsonObject();
      case JsonPrimitive primitive when primitive.isBoolean() -> new JsonPrimitive(false);
      case JsonPrimitive primitive when primitive.isNumber() -> new JsonPrimitive(0);
      default -> new JsonPrimitive("");
    };
  }
}
