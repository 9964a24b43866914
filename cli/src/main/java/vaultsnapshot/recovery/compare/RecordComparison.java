package vaultsnapshot.recovery.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.IntendedOmission;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Compares the storage records of an item in an older snapshot with those in the running cluster,
 * and computes the records that recover it. An item that still exists keeps its current
 * credentials, because clients and other systems know only those, unless the caller asks for the
 * old ones.
 *
 * <p>For a deleted item, all records are written, including those that still exist, because the
 * server can tidy them away at any time.
 */
public final class RecordComparison {

  private final Optional<StoredItem> old;
  private final Optional<StoredItem> now;
  private final Map<String, byte[]> recordsAfterWrite = new TreeMap<>();
  private final boolean revertsCredentials;
  private Difference difference;

  /**
   * Compares an item's two states.
   *
   * @param old the item in the older snapshot; empty for settings that weren't stored there, and so
   *     had their defaults
   * @param now what the running cluster has in its place: the same item, one that was created again
   *     under its name, or the records that its deletion left behind
   * @param oldCredentials whether the item's credentials are reverted too
   */
  public RecordComparison(
      Optional<StoredItem> old, Optional<StoredItem> now, boolean oldCredentials)
      throws IOException {
    this.old = old;
    this.now = now;
    // Use the old credentials even without being asked if the item is missing, or if the current
    // item has another ID. The current credentials can't be kept under the old ID.
    this.revertsCredentials =
        oldCredentials || !exists() || (old.isPresent() && !old.get().id().equals(now.get().id()));
    if (old.isEmpty()) {
      difference =
          overwriteDifference(
              FieldDiffs.between(
                  now.orElseThrow().fieldRules(), now.orElseThrow().fields(), Json.of()),
              List.of(SideEffect.RESETS_TO_DEFAULTS.note()));
    } else if (exists()) {
      difference = compare(old.get(), now.orElseThrow());
    } else {
      recordsAfterWrite.putAll(old.get().records());
      difference =
          old.get().isSettings()
              ? overwriteDifference(
                  FieldDiffs.between(old.get().fieldRules(), Json.of(), old.get().fields()),
                  List.of(SideEffect.REPLACES_DEFAULTS.note()))
              : differenceOfMissingItem(old.get());
    }
  }

  private boolean exists() {
    return now.flatMap(StoredItem::mainPart).isPresent();
  }

  public Difference difference() {
    if (!exists()) {
      return difference;
    }
    // Hash the current fields, but leave out credentials that the write keeps, so that rotating
    // them doesn't outdate the plan.
    StoredItem current = now.orElseThrow();
    FieldRules rules = current.fieldRules();
    Map<String, JsonElement> replaced = new TreeMap<>(current.fields().asMap());
    replaced
        .keySet()
        .removeIf(field ->
            rules.credentials().contains(field)
                ? !revertsCredentials
                : rules.ignored().contains(field));
    return difference.withLiveValuesHashed(current.id(), replaced);
  }

  /** Returns the path of the item that the running cluster has, which may have been renamed. */
  public Optional<String> currentPath() {
    return now.flatMap(StoredItem::mainPart).map(ItemPart::path);
  }

  public boolean revertsCredentials() {
    return revertsCredentials;
  }

  /**
   * Renames the running cluster's item instead of overwriting it, so that it stays next to the
   * recovered one.
   *
   * @param name the current item's new name
   * @param newPath the current item's Vault path after the rename
   */
  public void keepCurrentAs(String name, FullPath newPath) throws IOException {
    StoredItem current = now.orElseThrow();
    String oldName = current.path().substring(current.path().lastIndexOf('/') + 1);
    for (Map.Entry<String, byte[]> record : current.records().entrySet()) {
      String key = record.getKey();
      byte[] content = record.getValue();
      if (key.equals(current.parsedKey().storageKey()) && current.json().has("name")) {
        // Change the name inside the record too. Vault saves a transit key under that name, so the
        // renamed key would otherwise overwrite the recovered one.
        JsonObject json = current.json();
        json.addProperty("name", name);
        content = bytes(json);
      }
      boolean hasNameInKey = !current.parsedKey().type().form().isStoredById();
      recordsAfterWrite.put(
          hasNameInKey ? key.substring(0, key.length() - oldName.length()) + name : key, content);
    }

    Difference renaming =
        Difference.of(State.LOSES_VALUE, List.of(SideEffect.RENAMES_KEY.noteAbout(newPath)));
    // Add the remark that the key was created again only if it was. A key that was only rotated is
    // renamed too, if its old versions are requested.
    difference =
        difference.hasRemark(SideEffect.RECREATED)
            ? renaming.asRecreated()
            : renaming.withMark(Difference.Mark.CREATED_AGAIN);
  }

  /**
   * Returns the storage records to write or delete. For a deleted item, records that it has left
   * behind are written even if they are unchanged, because the server can delete them at any time.
   */
  public List<RecordChange> changes(String path, String mountId) {
    Map<String, byte[]> own = now.map(StoredItem::records).orElse(Map.of());
    Set<String> keys = new TreeSet<>(recordsAfterWrite.keySet());
    keys.addAll(own.keySet());
    return keys.stream()
        .filter(key -> !exists() || !Arrays.equals(own.get(key), recordsAfterWrite.get(key)))
        .map(key ->
            new RecordChange(
                path,
                mountId,
                key,
                Optional.ofNullable(own.get(key)),
                Optional.ofNullable(recordsAfterWrite.get(key))))
        .toList();
  }

  /**
   * Returns the IDs that recovering this item creates or removes, and the references to other items
   * that it gains or loses.
   */
  public ReferenceChange references(NamespacedMount mount) {
    Optional<ItemPart> before = now.flatMap(StoredItem::mainPart);
    Optional<ItemPart> after = old.flatMap(StoredItem::mainPart);
    Set<String> idsBefore = ownIds(before, mount);
    Set<String> idsAfter = new HashSet<>(revertsCredentials ? ownIds(after, mount) : idsBefore);
    boolean keepsCurrent =
        before.isPresent()
            && before.get().type().form().isStoredById()
            && recordsAfterWrite.containsKey(before.get().parsedKey().storageKey());
    if (keepsCurrent) {
      idsAfter.addAll(idsBefore);
    }
    return ReferenceChange.between(
            before.map(Ids::referencedBy).orElse(Set.of()),
            after.map(Ids::referencedBy).orElse(Set.of()))
        .withItemIds(idsBefore, idsAfter)
        .withDependencies(after.map(part -> Dependencies.of(part, mount)).orElse(Set.of()))
        .withReplacedItems(before.map(part -> Set.of(part.id())).orElse(Set.of()));
  }

  private static Set<String> ownIds(Optional<ItemPart> item, NamespacedMount mount) {
    return item.flatMap(part -> ReferenceIndex.idOf(part, mount)).map(Set::of).orElse(Set.of());
  }

  /**
   * Returns whether recovering this item would overwrite a storage record that now belongs to
   * another item, such as the record of a role ID that another AppRole role uses.
   *
   * @param current the running cluster's records at this item's storage keys
   */
  public boolean overwritesAnotherItemsRecord(Map<String, byte[]> current) {
    Set<String> own = now.map(item -> item.records().keySet()).orElse(Set.of());
    return recordsAfterWrite.keySet().stream()
        .filter(key -> current.containsKey(key) && !own.contains(key))
        .anyMatch(key -> !Arrays.equals(current.get(key), recordsAfterWrite.get(key)));
  }

  /**
   * Returns the username or AppRole role ID that the item has after the write, by which Vault
   * tracks user lockouts. Returns empty if the item is neither a user nor an AppRole role.
   */
  public Optional<Secret> lockoutName(Mount mount) {
    StoredItem item = revertsCredentials && old.isPresent() ? old.get() : now.orElseThrow();
    String name = item.parsedKey().relativeKey();
    if (item.parsedKey().type().form() == RecordType.Form.APP_ROLE) {
      return Json.text(item.fields(), "role_id").map(Secret::new);
    }
    return mount.isAuthMethod() && name.startsWith("user/")
        ? Optional.of(new Secret(name.substring("user/".length())))
        : Optional.empty();
  }

  private Difference compare(StoredItem then, StoredItem current) throws IOException {
    ItemPart currentPart = current.mainPart().orElseThrow();
    ItemComparison comparison = ItemComparison.backward(then.mainPart().orElseThrow(), currentPart);
    List<String> credentials = new ArrayList<>(then.credentialsLostIn(current));
    if (credentials.isEmpty() && revertsCredentials && isRotated(then, current)) {
      credentials.add("key material");
    }
    List<String> bound = revertsCredentials ? List.of() : boundToCurrentPassword(then, current);
    List<String> boundNames = bound.stream().map(FieldRules::planName).toList();
    Set<String> settingNames =
        comparison.nonCredentialChanges().stream()
            .map(FieldChange::name)
            .filter(name -> !boundNames.contains(name))
            .collect(Collectors.toSet());
    List<FieldDiff> fields =
        FieldDiffs.between(currentPart.type().fieldRules(), current.fields(), then.fields())
            .stream()
            .filter(field -> settingNames.contains(field.name()))
            .toList();
    List<Note> changes = new ArrayList<>();
    if (revertsCredentials
        && ItemComparison.isTransitKeyRolledBack(then.mainPart().orElseThrow(), currentPart)) {
      takeOldRecords(then, current);
      changes.add(SideEffect.ADDS_KEY_VERSIONS.note());
      return overwriteDifference(fields, changes).withMark(Difference.Mark.CREATED_AGAIN);
    }
    Difference result;
    if (revertsCredentials || currentPart.type().fieldRules().credentials().isEmpty()) {
      takeOldRecords(then, current);
      changes.addAll(describeOldCredentials(then, current, credentials));
      if (!then.id().equals(current.id())) {
        changes.add(SideEffect.ORIGINAL_ID.note());
      }
      if (revertsCredentials && !(fields.isEmpty() && changes.isEmpty()) && isStaticRole(then)) {
        changes.add(SideEffect.ROTATES_PASSWORD.note());
      }
      result = overwriteDifference(fields, changes);
    } else {
      JsonObject settings = withCurrentCredentials(then, current, bound);
      List<String> erased =
          currentPart.type().fieldRules().erasedPasswords(then.fields(), current.fields()).stream()
              .map(FieldRules::planName)
              .toList();
      if (!erased.isEmpty()) {
        changes.add(SideEffect.REFILLS_CREDENTIALS.noteWithValues(erased));
        credentials.removeAll(erased);
      }
      List<Note> problems =
          current.parsedKey().isTransitKey()
              ? TransitRecords.fitVersions(settings, current)
              : List.of();
      recordsAfterWrite.putAll(current.records());
      recordsAfterWrite.put(then.parsedKey().storageKey(), bytes(settings));
      result = overwriteDifference(fields, changes).withProblems(problems);
      if (!bound.isEmpty()) {
        result = result.withProblems(List.of(ItemProblem.ACCOUNT_KEPT.noteWithValues(boundNames)));
      }
      // If nothing is written, no remark says that the item was created again. So list that among
      // the things that aren't recovered.
      if (result.state() == State.SAME && comparison.isRecreated() && !credentials.isEmpty()) {
        result = result.withOmissions(List.of(SideEffect.RECREATED.note()));
      }
      result = result.withOmissions(MergeSkipReason.KEPT_CREDENTIALS.noteIfAny(credentials));
    }
    return comparison.isRecreated() ? result.asRecreated() : result;
  }

  /**
   * Returns the changed fields that must keep their current values, because the password that
   * belongs to them has changed too and is kept. Examples are a username, a URL and a certificate.
   */
  private static List<String> boundToCurrentPassword(StoredItem then, StoredItem current) {
    FieldRules rules = then.fieldRules();
    return rules.accounts().stream()
        .filter(account ->
            !rules
                .differingFields(account.passwordFields(), then.fields(), current.fields())
                .isEmpty())
        .flatMap(account ->
            rules
                .differingFields(account.fieldsBoundToPassword(), then.fields(), current.fields())
                .stream())
        .distinct()
        .toList();
  }

  /**
   * Returns whether the credentials that the server rotates automatically differ between the item's
   * old and current state. {@code diff} ignores those credentials.
   */
  private static boolean isRotated(StoredItem then, StoredItem current) {
    FieldRules rules = then.fieldRules();
    return rules.credentials().stream()
        .filter(rules.ignored()::contains)
        .anyMatch(field -> !Objects.equals(then.fields().get(field), current.fields().get(field)));
  }

  /**
   * Makes the item's old storage records the ones to write, but keeps newer records that still
   * belong to the item, such as secret IDs issued since the snapshot.
   */
  private void takeOldRecords(StoredItem then, StoredItem current) {
    recordsAfterWrite.putAll(then.records());
    // Don't bring back secret IDs that may have expired or been used up.
    recordsAfterWrite.keySet().removeAll(then.secretIdKeysPossiblySpentBy(current));
    Set<String> kept = new HashSet<>();
    if (then.secretIdPrefix().equals(current.secretIdPrefix())) {
      kept.addAll(current.secretIdKeys(_ -> true));
    }
    if (!revertsCredentials) {
      recordsAfterWrite.keySet().removeAll(then.extraStorageKeys());
    }
    if (then.id().equals(current.id())) {
      current.extraStorageKeys().stream()
          .filter(key -> !recordsAfterWrite.containsKey(key))
          .forEach(kept::add);
    }
    kept.forEach(key -> recordsAfterWrite.put(key, current.records().get(key)));
  }

  private static List<Note> describeOldCredentials(
      StoredItem then, StoredItem current, List<String> credentials) {
    List<Note> remarks = new ArrayList<>();
    if (!credentials.isEmpty()) {
      remarks.add(
          holdsKey(current)
              ? SideEffect.DESTROYS_KEY.note()
              : SideEffect.REPLACES_CREDENTIALS.noteWithValues(credentials));
      if (isOverdueOidcKey(then, current.mainPart().orElseThrow().takenAt())) {
        remarks.add(SideEffect.OVERDUE_KEY.note());
      }
    }
    if (!then.secretIdPrefix().equals(current.secretIdPrefix()) && current.secretIdCount() > 0) {
      remarks.add(SideEffect.INVALIDATES_SECRET_IDS.note(current.secretIdCount()));
    }
    return remarks;
  }

  /**
   * Returns the content of the item's main storage record from the older snapshot, but with the
   * current values of its credentials and of the fields that the server sets.
   *
   * @param bound further fields that keep their current values, because they belong to the current
   *     password
   */
  private static JsonObject withCurrentCredentials(
      StoredItem then, StoredItem current, List<String> bound) {
    FieldRules rules = then.fieldRules();
    JsonObject fields = then.fields().deepCopy();
    for (Collection<String> kept : List.of(rules.credentials(), rules.ignored(), bound)) {
      FieldRules.copyFields(kept, current.fields().deepCopy(), fields);
    }
    FieldRules.copyFields(
        rules.erasedPasswords(then.fields(), current.fields()), then.fields(), fields);
    return rules.unflatten(fields);
  }

  static byte[] bytes(JsonObject record) {
    return record.toString().getBytes(UTF_8);
  }

  private static boolean isStaticRole(StoredItem item) {
    return item.parsedKey().relativeKey().startsWith("static-role/");
  }

  private static boolean isOverdueOidcKey(StoredItem item, Instant now) {
    return item.parsedKey().type().form() == RecordType.Form.OIDC_KEY
        && Json.text(item.fields(), "next_rotation")
            .map(Instant::parse)
            .filter(now::isAfter)
            .isPresent();
  }

  private static boolean holdsKey(StoredItem item) {
    RecordType type = item.parsedKey().type();
    return type.holdsKeyMaterial()
        || type.form() == RecordType.Form.OIDC_KEY
        || item.parsedKey().relativeKey().equals("config/ca_private_key");
  }

  private static Difference overwriteDifference(List<FieldDiff> fields, List<Note> changes) {
    return Difference.ofFields(State.LOSES_VALUE, fields).withRemarks(State.LOSES_VALUE, changes);
  }

  /**
   * Returns the difference for an item that was deleted from the running cluster. It has remarks on
   * the item's credentials, which may have changed between the snapshot and the deletion.
   */
  private static Difference differenceOfMissingItem(StoredItem item) {
    RecordType type = item.parsedKey().type();
    List<Note> remarks = new ArrayList<>();
    if (type.form() == RecordType.Form.UNKNOWN) {
      remarks.add(SideEffect.UNRECOGNIZED_RECORD.note());
    } else if (item.secretIdCount() > 0) {
      remarks.add(SideEffect.WITH_SECRET_IDS.note(item.secretIdCount()));
    } else if (isStaticRole(item)) {
      remarks.add(SideEffect.ROTATES_PASSWORD.note());
    } else if (!type.fieldRules().credentials().isEmpty()
        && type.form() != RecordType.Form.APP_ROLE
        && !type.holdsKeyMaterial()) {
      remarks.add(SideEffect.WITH_CREDENTIALS.note());
    }
    Difference missing =
        Difference.of(State.MISSING, remarks)
            .withFields(State.MISSING, FieldDiffs.ofCreated(type.fieldRules(), item.fields()));
    return item.parsedKey().isTransitKey()
        ? missing.withOmissions(List.of(IntendedOmission.NEWER_KEY_VERSIONS.note()))
        : missing;
  }
}
