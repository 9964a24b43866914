package vaultsnapshot.recovery.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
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
 */
public final class RecordComparison {
  private final Optional<StoredItem> oldItem;
  private final Optional<StoredItem> currentItem;
  private final boolean revertsCredentials;
  private final Write write;

  /** {@code records} is the whole item after the write, by storage key. Its others are deleted. */
  record Write(Difference difference, Map<String, byte[]> records) {}

  /**
   * Compares an item's two states.
   *
   * @param oldItem the item in the older snapshot; empty for settings that weren't stored there,
   *     and so had their defaults
   * @param currentItem what the running cluster has in its place: the same item, one that was
   *     created again under its name, or the records that its deletion left behind
   */
  public RecordComparison(
      Optional<StoredItem> oldItem, Optional<StoredItem> currentItem, boolean wantsOldCredentials)
      throws IOException {
    this.oldItem = oldItem;
    this.currentItem = currentItem;
    // Use the old credentials even without being asked if the item is missing, or if the current
    // item has another ID. The current credentials can't be kept under the old ID.
    this.revertsCredentials =
        wantsOldCredentials
            || !existsInCluster()
            || (oldItem.isPresent() && !oldItem.get().id().equals(currentItem.get().id()));
    if (oldItem.isEmpty()) {
      this.write = planResetToDefaults(currentItem.orElseThrow());
    } else if (existsInCluster()) {
      this.write =
          new ItemOverwrite(oldItem.get(), currentItem.orElseThrow(), revertsCredentials).plan();
    } else {
      this.write = planRecreation(oldItem.get());
    }
  }

  private RecordComparison(RecordComparison original, Write write) {
    this.oldItem = original.oldItem;
    this.currentItem = original.currentItem;
    this.revertsCredentials = original.revertsCredentials;
    this.write = write;
  }

  private static Write planResetToDefaults(StoredItem current) {
    List<FieldDiff> diffs = FieldDiffs.between(current.fieldRules(), current.fields(), Json.of());
    return new Write(
        overwriteDifference(diffs, List.of(SideEffect.RESETS_TO_DEFAULTS.note())), Map.of());
  }

  private static Write planRecreation(StoredItem oldItem) {
    // Also write the records that still exist, because the server can tidy them away at any time.
    Map<String, byte[]> records = new TreeMap<>(oldItem.contentsByKey());
    if (oldItem.isSettings()) {
      List<FieldDiff> diffs = FieldDiffs.between(oldItem.fieldRules(), Json.of(), oldItem.fields());
      return new Write(
          overwriteDifference(diffs, List.of(SideEffect.REPLACES_DEFAULTS.note())), records);
    }
    return new Write(differenceOfMissingItem(oldItem), records);
  }

  /** False if the running cluster has only records that a deleted item left behind. */
  private boolean existsInCluster() {
    return currentItem.flatMap(StoredItem::mainRecord).isPresent();
  }

  public Difference difference() {
    if (!existsInCluster()) {
      return write.difference();
    }
    // Hash the current fields, but leave out credentials that the write keeps, so that rotating
    // them doesn't outdate the plan.
    StoredItem current = currentItem.orElseThrow();
    FieldRules rules = current.fieldRules();
    Set<String> keptFields = new HashSet<>(rules.ignoredFields());
    if (revertsCredentials) {
      keptFields.removeAll(rules.credentialFields());
    } else {
      keptFields.addAll(rules.credentialFields());
    }
    Map<String, JsonElement> replacedFields = new TreeMap<>(current.fields().asMap());
    replacedFields.keySet().removeAll(keptFields);
    return write.difference().plusLiveValuesHash(current.id(), replacedFields);
  }

  /** Returns the path of the item that the running cluster has, which may have been renamed. */
  public Optional<String> currentPath() {
    return currentItem.flatMap(StoredItem::mainRecord).map(ItemRecord::path);
  }

  public boolean revertsCredentials() {
    return revertsCredentials;
  }

  /** Renames the current item, a cryptographic key, so that it stays next to the recovered one. */
  public RecordComparison withCurrentItemRenamed(String newName, FullPath newPath)
      throws IOException {
    StoredItem current = currentItem.orElseThrow();
    String name = current.path().substring(current.path().lastIndexOf('/') + 1);
    Map<String, byte[]> records = new TreeMap<>(write.records());
    for (Map.Entry<String, byte[]> record : current.contentsByKey().entrySet()) {
      String storageKey = record.getKey();
      byte[] content = record.getValue();
      if (storageKey.equals(current.parsedKey().storageKey()) && current.json().has("name")) {
        // Change the name inside the record too. Vault saves a transit key under that name, so the
        // renamed key would otherwise overwrite the recovered one.
        JsonObject json = current.json();
        json.addProperty("name", newName);
        content = toBytes(json);
      }
      boolean isStoredByName = !current.parsedKey().type().format().isStoredById();
      records.put(
          isStoredByName
              ? storageKey.substring(0, storageKey.length() - name.length()) + newName
              : storageKey,
          content);
    }

    // A rename has the state of an overwrite, because another key takes over the path.
    Difference rename =
        Difference.of(State.WOULD_OVERWRITE, List.of(SideEffect.RENAMES_KEY.noteAbout(newPath)));
    // A key that was only rotated is renamed too, if its old versions are requested. It counts as a
    // different item, but gets no remark, because the user must not be told that it was recreated.
    boolean wasRecreated = write.difference().hasRemark(SideEffect.RECREATED);
    Difference difference =
        wasRecreated
            ? rename.asRecreated()
            : rename.plusFlag(Difference.WriteFlag.TREAT_AS_RECREATED);
    return new RecordComparison(this, new Write(difference, records));
  }

  /** A deleted item's leftovers are always rewritten: the server can delete them at any time. */
  public List<RecordChange> recordChanges(String path, String mountId) {
    Map<String, byte[]> now = currentItem.map(StoredItem::contentsByKey).orElse(Map.of());
    Set<String> storageKeys = new TreeSet<>(write.records().keySet());
    storageKeys.addAll(now.keySet());
    return storageKeys.stream()
        .filter(key -> !existsInCluster() || !Arrays.equals(now.get(key), write.records().get(key)))
        .map(key ->
            new RecordChange(
                path,
                mountId,
                key,
                Optional.ofNullable(now.get(key)),
                Optional.ofNullable(write.records().get(key))))
        .toList();
  }

  /** Returns how the write changes the item's ID, and the IDs that it refers to or depends on. */
  public IdChanges idChanges(NamespacedMount mount) {
    Optional<ItemRecord> current = currentItem.flatMap(StoredItem::mainRecord);
    Optional<ItemRecord> written = oldItem.flatMap(StoredItem::mainRecord);
    Set<String> idsBefore = vaultIdsOf(current, mount);
    Set<String> idsAfter =
        new HashSet<>(revertsCredentials ? vaultIdsOf(written, mount) : idsBefore);
    // An item that is stored by ID keeps that ID if its record stays, as it does in a rename.
    boolean keepsCurrentItem =
        current.isPresent()
            && current.get().type().format().isStoredById()
            && write.records().containsKey(current.get().parsedKey().storageKey());
    if (keepsCurrentItem) {
      idsAfter.addAll(idsBefore);
    }
    return IdChanges.ofReferences(
            current.map(IdScanner::referencesIn).orElse(Set.of()),
            written.map(IdScanner::referencesIn).orElse(Set.of()))
        .withItemIds(idsBefore, idsAfter)
        .plusDependencies(
            written.map(record -> ItemDependencies.idsNeededBy(record, mount)).orElse(Set.of()))
        .withOverwrittenIds(current.map(record -> Set.of(record.id())).orElse(Set.of()));
  }

  private static Set<String> vaultIdsOf(Optional<ItemRecord> item, NamespacedMount mount) {
    return item.flatMap(record -> ReferenceIndex.vaultIdOf(record, mount))
        .map(Set::of)
        .orElse(Set.of());
  }

  /**
   * Returns whether recovering this item would overwrite a storage record that now belongs to
   * another item, such as the record of a role ID that another AppRole role uses.
   *
   * @param current the running cluster's records at this item's storage keys
   */
  public boolean overwritesAnotherItemsRecord(Map<String, byte[]> current) {
    Set<String> itemKeys = currentItem.map(item -> item.contentsByKey().keySet()).orElse(Set.of());
    return write.records().keySet().stream()
        .filter(key -> current.containsKey(key) && !itemKeys.contains(key))
        .anyMatch(key -> !Arrays.equals(current.get(key), write.records().get(key)));
  }

  /** Returns a user's name or an AppRole's role ID after the write. Vault tracks lockouts by it. */
  public Optional<Secret> userLockoutName(Mount mount) {
    StoredItem item =
        revertsCredentials && oldItem.isPresent() ? oldItem.get() : currentItem.orElseThrow();
    String name = item.parsedKey().relativeKey();
    if (item.parsedKey().type().format() == RecordType.RecordFormat.APP_ROLE) {
      return Json.text(item.fields(), "role_id").map(Secret::new);
    }
    return mount.isAuthMethod() && name.startsWith("user/")
        ? Optional.of(new Secret(name.substring("user/".length())))
        : Optional.empty();
  }

  static byte[] toBytes(JsonObject record) {
    return record.toString().getBytes(UTF_8);
  }

  static boolean isStaticRole(StoredItem item) {
    return item.parsedKey().relativeKey().startsWith("static-role/");
  }

  static Difference overwriteDifference(List<FieldDiff> diffs, List<Note> remarks) {
    return Difference.ofFields(State.WOULD_OVERWRITE, diffs)
        .plusRemarks(State.WOULD_OVERWRITE, remarks);
  }

  /** Adds remarks on credentials, which may have changed between the snapshot and the deletion. */
  private static Difference differenceOfMissingItem(StoredItem item) {
    RecordType type = item.parsedKey().type();
    List<Note> remarks = new ArrayList<>();
    if (type.format() == RecordType.RecordFormat.UNKNOWN) {
      remarks.add(SideEffect.UNRECOGNIZED_RECORD.note());
    } else if (item.secretIdCount() > 0) {
      remarks.add(SideEffect.WITH_SECRET_IDS.note(item.secretIdCount()));
    } else if (isStaticRole(item)) {
      remarks.add(SideEffect.ROTATES_PASSWORD.note());
    } else if (!type.fieldRules().credentialFields().isEmpty()
        && type.format() != RecordType.RecordFormat.APP_ROLE
        && !type.holdsKeyMaterial()) {
      remarks.add(SideEffect.WITH_CREDENTIALS.note());
    }
    Difference difference =
        Difference.of(State.MISSING, remarks)
            .plusFieldDiffs(
                State.MISSING, FieldDiffs.forRecreatedItem(type.fieldRules(), item.fields()));
    return item.parsedKey().isTransitKey()
        ? difference.plusOmissions(List.of(OmissionReason.NEWER_KEY_VERSIONS.note()))
        : difference;
  }
}
