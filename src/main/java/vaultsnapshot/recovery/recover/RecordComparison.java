package vaultsnapshot.recovery.recover;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.FieldChange;
import vaultsnapshot.recovery.recover.online.Difference;
import vaultsnapshot.recovery.recover.online.Difference.State;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Compares the records of an item in an older snapshot with those that the cluster has now, and
 * computes what they become. An item that still exists keeps its present credentials, because
 * clients and other systems know only those.
 */
final class RecordComparison {
  private static final String ROTATED = "its password is rotated afterwards";

  private final Optional<StoredItem> old;
  private final Optional<StoredItem> now;
  private final Map<String, byte[]> wanted = new TreeMap<>();
  private final Difference difference;

  /**
   * @param takenAt the time of the present snapshot
   * @param oldCredentials whether the credentials go back too
   */
  RecordComparison(
      Optional<StoredItem> old, Optional<StoredItem> now, Instant takenAt, boolean oldCredentials)
      throws IOException {
    this.old = old;
    this.now = now;
    if (old.isEmpty()) {
      difference = replace(List.of("set it back to the defaults"));
    } else if (now.flatMap(StoredItem::main).isEmpty()) {
      wanted.putAll(old.get().records());
      difference =
          old.get().isSettings()
              ? replace(List.of("change the defaults"))
              : new Difference(State.MISSING, 0, warnings(old.get()));
    } else {
      difference = compare(old.get(), now.orElseThrow(), takenAt, oldCredentials);
    }
  }

  Difference difference() {
    return difference;
  }

  /**
   * Returns the records that change. What a deleted item has left behind counts as missing, because
   * the server can delete it at any time.
   */
  List<RecordChange> changes(String path, String engineId) {
    Map<String, byte[]> own = now.map(StoredItem::records).orElse(Map.of());
    boolean exists = now.flatMap(StoredItem::main).isPresent();
    Set<String> keys = new TreeSet<>(wanted.keySet());
    keys.addAll(own.keySet());
    return keys.stream()
        .filter(key -> !exists || !Arrays.equals(own.get(key), wanted.get(key)))
        .map(key ->
            new RecordChange(
                path,
                engineId,
                key,
                Optional.ofNullable(own.get(key)),
                Optional.ofNullable(wanted.get(key))))
        .toList();
  }

  /** Returns whether it would replace a record of another item, such as that of a role ID. */
  boolean takesFromOthers(Map<String, byte[]> present) {
    return wanted.keySet().stream()
        .filter(key ->
            present.containsKey(key)
                && now.filter(item -> item.records().containsKey(key)).isEmpty())
        .anyMatch(key -> !Arrays.equals(present.get(key), wanted.get(key)));
  }

  /** Returns the item's fields afterwards. */
  JsonObject fields() throws IOException {
    String key = old.orElseThrow().source().key();
    return StoredJson.parse(key, wanted.getOrDefault(key, new byte[0]));
  }

  private Difference compare(
      StoredItem then, StoredItem present, Instant takenAt, boolean oldCredentials)
      throws IOException {
    RecordType type = then.source().type();
    ItemPart oldPart = then.main().orElseThrow();
    List<FieldChange> fields =
        FieldChange.between(
            type, present.main().orElseThrow().fields(), oldPart.fields(), (_, member) -> member);
    // Secret IDs that could expire or be used up are gone for a good reason.
    Set<String> spent = then.secretIdKeys(secretId -> !secretId.lastsUntil(takenAt));
    Set<String> destroyed =
        then.secretIdKeys(secretId -> !present.records().containsKey(secretId.source().key()));
    destroyed.removeAll(spent);
    List<String> credentials =
        new ArrayList<>(
            fields.stream().filter(FieldChange::credential).map(FieldChange::name).toList());
    if (!destroyed.isEmpty()) {
      credentials.add("secret IDs");
    }
    Set<String> secretIds = then.secretIdKeys(_ -> true);
    boolean companionsDiffer =
        then.records().entrySet().stream()
            .filter(record ->
                !record.getKey().equals(oldPart.source().key())
                    && !secretIds.contains(record.getKey()))
            .anyMatch(record ->
                !Arrays.equals(record.getValue(), present.records().get(record.getKey())));
    if (credentials.isEmpty()
        && (companionsDiffer || (oldCredentials && rotatedByServer(then, present)))) {
      credentials.add("stored keys");
    }
    List<String> changes =
        new ArrayList<>(
            fields.stream()
                .filter(field -> !field.credential())
                .map(RecordComparison::describe)
                .toList());
    if (oldCredentials || type.credentials().isEmpty()) {
      wanted.putAll(then.records());
      wanted.keySet().removeAll(spent);
      if (then.secretIdFolder().equals(present.secretIdFolder())) {
        present.secretIdKeys(_ -> true).forEach(key -> wanted.put(key, present.records().get(key)));
      }
      if (!credentials.isEmpty()) {
        changes.add(
            "bring back the old "
                + enumerate(credentials)
                + ", so that those from after the snapshot may stop working");
      }
      if (oldCredentials && !changes.isEmpty() && isStaticRole(then)) {
        changes.add(ROTATED);
      }
      return replace(changes);
    }
    wanted.putAll(present.records());
    wanted.put(oldPart.source().key(), withPresent(type, then, present));
    return replace(changes)
        .losing(
            credentials.isEmpty()
                ? List.of()
                : List.of(Difference.keptCredentials(enumerate(credentials))));
  }

  /**
   * Returns the old main record with the present credentials, and the fields that the server sets.
   */
  private static byte[] withPresent(RecordType type, StoredItem then, StoredItem present)
      throws IOException {
    String key = then.source().key();
    JsonObject json = StoredJson.parse(key, Objects.requireNonNull(then.records().get(key)));
    JsonObject live = StoredJson.parse(key, Objects.requireNonNull(present.records().get(key)));
    for (String field :
        Stream.concat(type.credentials().stream(), type.ignored().stream()).toList()) {
      int dot = field.indexOf('.');
      String outer = field.substring(0, Math.max(dot, 0));
      JsonObject from = dot < 0 ? live : Json.objectOrEmpty(live, outer);
      JsonObject to = dot < 0 ? json : Json.objectOrEmpty(json, outer);
      String name = field.substring(dot + 1);
      to.remove(name);
      if (from.has(name)) {
        to.add(name, from.get(name));
      }
      if (dot >= 0 && !to.isEmpty()) {
        json.add(outer, to);
      }
    }
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static boolean isStaticRole(StoredItem item) {
    return item.source().name().startsWith("static-role/");
  }

  /** Returns whether credentials differ that the server replaces by itself, and diff leaves out. */
  private static boolean rotatedByServer(StoredItem then, StoredItem present) throws IOException {
    String key = then.source().key();
    JsonObject old = StoredJson.parse(key, Objects.requireNonNull(then.records().get(key)));
    JsonObject live = StoredJson.parse(key, Objects.requireNonNull(present.records().get(key)));
    RecordType type = then.source().type();
    return type.credentials().stream()
        .filter(type.ignored()::contains)
        .anyMatch(field -> !Objects.equals(valueOf(old, field), valueOf(live, field)));
  }

  private static Optional<JsonElement> valueOf(JsonObject record, String field) {
    int dot = field.indexOf('.');
    JsonObject outer = dot < 0 ? record : Json.objectOrEmpty(record, field.substring(0, dot));
    return Optional.ofNullable(outer.get(field.substring(dot + 1)));
  }

  private static String enumerate(List<String> names) {
    return String.join(", ", names).replaceFirst(", (?=[^,]*$)", " and ");
  }

  private static Difference replace(List<String> changes) {
    return changes.isEmpty() ? Difference.SAME : new Difference(State.LOSES_VALUE, 0, changes);
  }

  private static String describe(FieldChange field) {
    String values =
        field.from().isPresent()
            ? " from %s to %s".formatted(field.from().get(), field.to().orElse(""))
            : Stream.concat(
                    field.removed().stream().map(" -"::concat),
                    field.added().stream().map(" +"::concat))
                .collect(Collectors.joining());
    return "change " + field.name() + values;
  }

  /** Says what can have happened to the credentials between the snapshot and the deletion. */
  private static List<String> warnings(StoredItem item) {
    RecordType type = item.source().type();
    if (item.secretIdCount() > 0) {
      return List.of(
          "with its secret IDs (%d), also those that were destroyed or used up since"
              .formatted(item.secretIdCount()));
    }
    if (isStaticRole(item)) {
      return List.of(ROTATED);
    }
    return type.credentials().isEmpty() || type.form() == RecordType.Form.APP_ROLE
        ? List.of()
        : List.of("with its credentials from the snapshot, also if they were changed later");
  }
}
