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
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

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
  private final Map<String, byte[]> wanted = new TreeMap<>();
  private final boolean hasOldCredentials;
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
    this.hasOldCredentials =
        oldCredentials || !exists() || (old.isPresent() && !old.get().id().equals(now.get().id()));
    if (old.isEmpty()) {
      difference =
          replace(
              FieldDiffs.between(
                  now.orElseThrow().fieldRules(), now.orElseThrow().fields(), Json.of()),
              List.of(SideEffect.RESETS_TO_DEFAULTS.note()));
    } else if (exists()) {
      difference = compare(old.get(), now.orElseThrow());
    } else {
      wanted.putAll(old.get().records());
      difference =
          old.get().isSettings()
              ? replace(
                  FieldDiffs.between(old.get().fieldRules(), Json.of(), old.get().fields()),
                  List.of(SideEffect.REPLACES_DEFAULTS.note()))
              : missing(old.get());
    }
  }

  private boolean exists() {
    return now.flatMap(StoredItem::main).isPresent();
  }

  public Difference difference() {
    if (!exists()) {
      return difference;
    }
    // Hash the current fields, but leave out credentials that the write keeps, so that rotating
    // them doesn't outdate the plan.
    StoredItem current = now.orElseThrow();
    Fields rules = current.fieldRules();
    Map<String, JsonElement> replaced = new TreeMap<>(current.fields().asMap());
    replaced
        .keySet()
        .removeIf(field ->
            rules.credentials().contains(field)
                ? !hasOldCredentials
                : rules.ignored().contains(field));
    return difference.seeing(current.id(), replaced);
  }

  /** Returns the path of the item that the running cluster has, which may have been renamed. */
  public Optional<String> currentPath() {
    return now.flatMap(StoredItem::main).map(ItemPart::path);
  }

  public boolean hasOldCredentials() {
    return hasOldCredentials;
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
      if (key.equals(current.source().key()) && current.json().has("name")) {
        // Change the name inside the record too. Vault saves a transit key under that name, so the
        // renamed key would otherwise overwrite the recovered one.
        JsonObject json = current.json();
        json.addProperty("name", name);
        content = bytes(json);
      }
      boolean hasNameInKey = !current.source().type().form().isStoredById();
      wanted.put(
          hasNameInKey ? key.substring(0, key.length() - oldName.length()) + name : key, content);
    }

    Difference renaming =
        Difference.of(State.LOSES_VALUE, List.of(SideEffect.RENAMES_KEY.about(newPath)));
    // Add the remark that the key was created again only if it was. A key that was only rotated is
    // renamed too, if its old versions are requested.
    difference =
        difference.has(SideEffect.RECREATED)
            ? renaming.createdAgain()
            : renaming.marked(Difference.Mark.CREATED_AGAIN);
  }

  /**
   * Returns the storage records to write or delete. For a deleted item, records that it has left
   * behind are written even if they are unchanged, because the server can delete them at any time.
   */
  public List<RecordChange> changes(String path, String mountId) {
    Map<String, byte[]> own = now.map(StoredItem::records).orElse(Map.of());
    Set<String> keys = new TreeSet<>(wanted.keySet());
    keys.addAll(own.keySet());
    return keys.stream()
        .filter(key -> !exists() || !Arrays.equals(own.get(key), wanted.get(key)))
        .map(key ->
            new RecordChange(
                path,
                mountId,
                key,
                Optional.ofNullable(own.get(key)),
                Optional.ofNullable(wanted.get(key))))
        .toList();
  }

  /**
   * Returns the IDs that recovering this item creates or removes, and the references to other items
   * that it gains or loses.
   */
  public ReferenceChange references(NamespacedMount mount) {
    Optional<ItemPart> before = now.flatMap(StoredItem::main);
    Optional<ItemPart> after = old.flatMap(StoredItem::main);
    Set<String> idsBefore = ownIds(before, mount);
    Set<String> idsAfter = new HashSet<>(hasOldCredentials ? ownIds(after, mount) : idsBefore);
    boolean keepsCurrent =
        before.isPresent()
            && before.get().type().form().isStoredById()
            && wanted.containsKey(before.get().source().key());
    if (keepsCurrent) {
      idsAfter.addAll(idsBefore);
    }
    return ReferenceChange.between(
            before.map(Ids::in).orElse(Set.of()), after.map(Ids::in).orElse(Set.of()))
        .withOwnIds(idsBefore, idsAfter)
        .needing(after.map(part -> Dependencies.of(part, mount)).orElse(Set.of()))
        .replacing(before.map(part -> Set.of(part.id())).orElse(Set.of()));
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
  public boolean takesFromOthers(Map<String, byte[]> current) {
    Set<String> own = now.map(item -> item.records().keySet()).orElse(Set.of());
    return wanted.keySet().stream()
        .filter(key -> current.containsKey(key) && !own.contains(key))
        .anyMatch(key -> !Arrays.equals(current.get(key), wanted.get(key)));
  }

  /**
   * Returns the username or AppRole role ID that the item has after the write, by which Vault
   * tracks user lockouts. Returns empty if the item is neither a user nor an AppRole role.
   */
  public Optional<Secret> login(Mount mount) {
    StoredItem item = hasOldCredentials && old.isPresent() ? old.get() : now.orElseThrow();
    String name = item.source().name();
    if (item.source().type().form() == RecordType.Form.APP_ROLE) {
      return Json.text(item.fields(), "role_id").map(Secret::new);
    }
    return mount.isAuthMethod() && name.startsWith("user/")
        ? Optional.of(new Secret(name.substring("user/".length())))
        : Optional.empty();
  }

  private Difference compare(StoredItem then, StoredItem current) throws IOException {
    ItemPart currentPart = current.main().orElseThrow();
    ItemComparison comparison = ItemComparison.backward(then.main().orElseThrow(), currentPart);
    List<String> credentials = new ArrayList<>(then.credentialsLostIn(current));
    if (credentials.isEmpty() && hasOldCredentials && isRotated(then, current)) {
      credentials.add("key material");
    }
    List<String> bound = hasOldCredentials ? List.of() : boundToCurrentPassword(then, current);
    List<String> boundNames = bound.stream().map(Fields::apiName).toList();
    Set<String> settingNames =
        comparison.settings().stream()
            .map(FieldChange::name)
            .filter(name -> !boundNames.contains(name))
            .collect(Collectors.toSet());
    List<FieldDiff> fields =
        FieldDiffs.between(currentPart.type().fields(), current.fields(), then.fields()).stream()
            .filter(field -> settingNames.contains(field.name()))
            .toList();
    List<Note> changes = new ArrayList<>();
    if (hasOldCredentials && ItemComparison.isSetBack(then.main().orElseThrow(), currentPart)) {
      takeOldRecords(then, current);
      changes.add(SideEffect.ADDS_KEY_VERSIONS.note());
      return replace(fields, changes).marked(Difference.Mark.CREATED_AGAIN);
    }
    Difference result;
    if (hasOldCredentials || currentPart.type().fields().credentials().isEmpty()) {
      takeOldRecords(then, current);
      changes.addAll(describeOldCredentials(then, current, credentials));
      if (!then.id().equals(current.id())) {
        changes.add(SideEffect.ORIGINAL_ID.note());
      }
      if (hasOldCredentials && !(fields.isEmpty() && changes.isEmpty()) && isStaticRole(then)) {
        changes.add(SideEffect.ROTATES_PASSWORD.note());
      }
      result = replace(fields, changes);
    } else {
      JsonObject settings = withCurrentCredentials(then, current, bound);
      List<String> erased =
          currentPart.type().fields().erasedPasswords(then.fields(), current.fields()).stream()
              .map(Fields::apiName)
              .toList();
      if (!erased.isEmpty()) {
        changes.add(SideEffect.REFILLS_CREDENTIALS.listing(erased));
        credentials.removeAll(erased);
      }
      List<Note> problems =
          current.source().isTransitKey()
              ? TransitRecords.fitVersions(settings, current)
              : List.of();
      wanted.putAll(current.records());
      wanted.put(then.source().key(), bytes(settings));
      result = replace(fields, changes).failing(problems);
      if (!bound.isEmpty()) {
        result = result.failing(List.of(Problem.ACCOUNT_KEPT.listing(boundNames)));
      }
      // If nothing is written, no remark says that the item was created again. So list that among
      // the things that aren't recovered.
      if (result.state() == State.SAME && comparison.isCreatedAgain() && !credentials.isEmpty()) {
        result = result.losing(List.of(SideEffect.RECREATED.note()));
      }
      result = result.losing(MergeSkipReason.KEPT_CREDENTIALS.ifAny(credentials));
    }
    return comparison.isCreatedAgain() ? result.createdAgain() : result;
  }

  /**
   * Returns the changed fields that must keep their current values, because the password that
   * belongs to them has changed too and is kept. Examples are a username, a URL and a certificate.
   */
  private static List<String> boundToCurrentPassword(StoredItem then, StoredItem current) {
    Fields rules = then.fieldRules();
    return rules.accounts().stream()
        .filter(account ->
            !rules.differing(account.password(), then.fields(), current.fields()).isEmpty())
        .flatMap(
            account -> rules.differing(account.others(), then.fields(), current.fields()).stream())
        .distinct()
        .toList();
  }

  /**
   * Returns whether the credentials that the server rotates automatically differ between the item's
   * old and current state. {@code diff} ignores those credentials.
   */
  private static boolean isRotated(StoredItem then, StoredItem current) {
    Fields rules = then.fieldRules();
    return rules.credentials().stream()
        .filter(rules.ignored()::contains)
        .anyMatch(field -> !Objects.equals(then.fields().get(field), current.fields().get(field)));
  }

  /**
   * Makes the item's old storage records the ones to write, but keeps newer records that still
   * belong to the item, such as secret IDs issued since the snapshot.
   */
  private void takeOldRecords(StoredItem then, StoredItem current) {
    wanted.putAll(then.records());
    // Don't bring back secret IDs that may have expired or been used up.
    wanted.keySet().removeAll(then.spentUntil(current));
    Set<String> kept = new HashSet<>();
    if (then.secretIdFolder().equals(current.secretIdFolder())) {
      kept.addAll(current.secretIdKeys(_ -> true));
    }
    if (!hasOldCredentials) {
      wanted.keySet().removeAll(then.ownedKeys());
    }
    if (then.id().equals(current.id())) {
      current.ownedKeys().stream().filter(key -> !wanted.containsKey(key)).forEach(kept::add);
    }
    kept.forEach(key -> wanted.put(key, current.records().get(key)));
  }

  private static List<Note> describeOldCredentials(
      StoredItem then, StoredItem current, List<String> credentials) {
    List<Note> remarks = new ArrayList<>();
    if (!credentials.isEmpty()) {
      remarks.add(
          holdsKey(current)
              ? SideEffect.DESTROYS_KEY.note()
              : SideEffect.REPLACES_CREDENTIALS.listing(credentials));
      if (isOverdueOidcKey(then, current.main().orElseThrow().takenAt())) {
        remarks.add(SideEffect.OVERDUE_KEY.note());
      }
    }
    if (!then.secretIdFolder().equals(current.secretIdFolder()) && current.secretIdCount() > 0) {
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
    Fields rules = then.fieldRules();
    JsonObject fields = then.fields().deepCopy();
    for (Collection<String> kept : List.of(rules.credentials(), rules.ignored(), bound)) {
      Fields.copy(kept, current.fields().deepCopy(), fields);
    }
    Fields.copy(rules.erasedPasswords(then.fields(), current.fields()), then.fields(), fields);
    return rules.unflatten(fields);
  }

  static byte[] bytes(JsonObject record) {
    return record.toString().getBytes(UTF_8);
  }

  private static boolean isStaticRole(StoredItem item) {
    return item.source().name().startsWith("static-role/");
  }

  private static boolean isOverdueOidcKey(StoredItem item, Instant now) {
    return item.source().type().form() == RecordType.Form.OIDC_KEY
        && Json.text(item.fields(), "next_rotation")
            .map(Instant::parse)
            .filter(now::isAfter)
            .isPresent();
  }

  private static boolean holdsKey(StoredItem item) {
    RecordType type = item.source().type();
    return type.isKey()
        || type.form() == RecordType.Form.OIDC_KEY
        || item.source().name().equals("config/ca_private_key");
  }

  private static Difference replace(List<FieldDiff> fields, List<Note> changes) {
    return Difference.ofFields(State.LOSES_VALUE, fields).plus(State.LOSES_VALUE, changes);
  }

  /**
   * Returns the difference for an item that was deleted from the running cluster. It has remarks on
   * the item's credentials, which may have changed between the snapshot and the deletion.
   */
  private static Difference missing(StoredItem item) {
    RecordType type = item.source().type();
    List<Note> remarks = new ArrayList<>();
    if (type.form() == RecordType.Form.UNKNOWN) {
      remarks.add(SideEffect.UNRECOGNIZED_RECORD.note());
    } else if (item.secretIdCount() > 0) {
      remarks.add(SideEffect.WITH_SECRET_IDS.note(item.secretIdCount()));
    } else if (isStaticRole(item)) {
      remarks.add(SideEffect.ROTATES_PASSWORD.note());
    } else if (!type.fields().credentials().isEmpty()
        && type.form() != RecordType.Form.APP_ROLE
        && !type.isKey()) {
      remarks.add(SideEffect.WITH_CREDENTIALS.note());
    }
    Difference missing =
        Difference.of(State.MISSING, remarks)
            .changing(State.MISSING, FieldDiffs.ofCreated(type.fields(), item.fields()));
    return item.source().isTransitKey()
        ? missing.losing(List.of(Omission.NEWER_KEY_VERSIONS.note()))
        : missing;
  }
}
