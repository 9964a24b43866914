package vaultsnapshot.recovery.compare;

import static vaultsnapshot.recovery.compare.RecordComparison.overwriteDifference;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.RecordComparison.Write;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Plans the write of an old item over one that exists in the running cluster. The old records are
 * written whole if the user asked for the old credentials ({@code revertsCredentials}), or if the
 * item has none. Otherwise, the old settings are combined with the current credentials.
 */
final class ItemOverwrite {
  private final StoredItem oldItem;
  private final StoredItem currentItem;
  private final boolean revertsCredentials;
  private final ItemRecord currentRecord;
  private final ItemComparison comparison;

  ItemOverwrite(StoredItem oldItem, StoredItem currentItem, boolean revertsCredentials) {
    this.oldItem = oldItem;
    this.currentItem = currentItem;
    this.revertsCredentials = revertsCredentials;
    this.currentRecord = currentItem.mainRecord().orElseThrow();
    this.comparison = ItemComparison.backward(oldItem.mainRecord().orElseThrow(), currentRecord);
  }

  Write plan() throws IOException {
    List<String> lostCredentials = credentialsLostSinceSnapshot();
    List<String> keptAccountFields = revertsCredentials ? List.of() : accountFieldsToKeep();
    List<FieldDiff> settingDiffs = changedSettingsExcept(keptAccountFields);
    if (revertsCredentials
        && ItemComparison.isTransitKeyRolledBack(
            oldItem.mainRecord().orElseThrow(), currentRecord)) {
      // The current key has only some of the old key's versions, so the write adds the others.
      Difference difference =
          overwriteDifference(settingDiffs, List.of(SideEffect.ADDS_KEY_VERSIONS.note()));
      return new Write(
          difference.plusFlag(Difference.WriteFlag.TREAT_AS_RECREATED), recordsToWrite());
    }

    boolean hasCredentials = !currentRecord.type().fieldRules().credentialFields().isEmpty();
    Write write =
        hasCredentials && !revertsCredentials
            ? planOldSettings(settingDiffs, lostCredentials, keptAccountFields)
            : planOldRecords(settingDiffs, lostCredentials);
    return comparison.isRecreated()
        ? new Write(write.difference().asRecreated(), write.records())
        : write;
  }

  private List<String> credentialsLostSinceSnapshot() {
    List<String> lostNames = oldItem.credentialsLostIn(currentItem);
    if (lostNames.isEmpty() && revertsCredentials && haveCredentialsRotated()) {
      return List.of("key material");
    }
    return lostNames;
  }

  private List<FieldDiff> changedSettingsExcept(List<String> keptAccountFields) {
    List<String> keptNames = displayNames(keptAccountFields);
    Set<String> settingNames =
        comparison.nonCredentialChanges().stream()
            .map(FieldChange::name)
            .filter(name -> !keptNames.contains(name))
            .collect(Collectors.toSet());
    return FieldDiffs.between(
            currentRecord.type().fieldRules(), currentItem.fields(), oldItem.fields())
        .stream()
        .filter(field -> settingNames.contains(field.name()))
        .toList();
  }

  private Write planOldRecords(List<FieldDiff> settingDiffs, List<String> lostCredentials) {
    Map<String, byte[]> records = recordsToWrite();
    List<Note> remarks = new ArrayList<>(oldCredentialRemarks(lostCredentials));
    if (!oldItem.id().equals(currentItem.id())) {
      remarks.add(SideEffect.ORIGINAL_ID.note());
    }
    boolean changesAnything = !settingDiffs.isEmpty() || !remarks.isEmpty();
    if (revertsCredentials && changesAnything && RecordComparison.isStaticRole(oldItem)) {
      remarks.add(SideEffect.ROTATES_PASSWORD.note());
    }
    return new Write(overwriteDifference(settingDiffs, remarks), records);
  }

  /** Writes the old settings with the current credentials. Only an erased password is refilled. */
  private Write planOldSettings(
      List<FieldDiff> settingDiffs, List<String> lostCredentials, List<String> keptAccountFields)
      throws IOException {
    JsonObject mainRecord = recordWithCurrentCredentials(keptAccountFields);
    FieldRules rules = currentRecord.type().fieldRules();
    List<String> refilledPasswords =
        rules.emptiedPasswordFields(oldItem.fields(), currentItem.fields()).stream()
            .map(FieldRules::displayName)
            .toList();
    List<Note> remarks =
        refilledPasswords.isEmpty()
            ? List.of()
            : List.of(SideEffect.REFILLS_CREDENTIALS.noteWithValues(refilledPasswords));
    // This also changes the record, so it comes before the record is serialized.
    List<Note> problems =
        currentItem.parsedKey().isTransitKey()
            ? TransitRecords.addArchivedKeyVersions(mainRecord, currentItem)
            : List.of();
    Map<String, byte[]> records = new TreeMap<>(currentItem.contentsByKey());
    records.put(oldItem.parsedKey().storageKey(), RecordComparison.toBytes(mainRecord));

    Difference difference = overwriteDifference(settingDiffs, remarks).plusProblems(problems);
    if (!keptAccountFields.isEmpty()) {
      difference =
          difference.plusProblems(
              List.of(ItemProblem.ACCOUNT_KEPT.noteWithValues(displayNames(keptAccountFields))));
    }
    List<String> unrecoveredCredentials =
        lostCredentials.stream().filter(name -> !refilledPasswords.contains(name)).toList();
    // The plan must say if the item was recreated and lost credentials. Remarks only describe a
    // write, and there is none, so report it as an omission: a part that isn't recovered.
    if (difference.state() == State.SAME
        && comparison.isRecreated()
        && !unrecoveredCredentials.isEmpty()) {
      difference = difference.plusOmissions(List.of(SideEffect.RECREATED.note()));
    }
    return new Write(
        difference.plusOmissions(
            MergeSkipReason.KEPT_CREDENTIALS.noteIfAny(unrecoveredCredentials)),
        records);
  }

  private static List<String> displayNames(List<String> fields) {
    return fields.stream().map(FieldRules::displayName).toList();
  }

  /**
   * Returns the changed fields that must keep their current values, because the password that
   * belongs to them has changed too and is kept. Examples are a username, a URL and a certificate.
   */
  private List<String> accountFieldsToKeep() {
    FieldRules rules = oldItem.fieldRules();
    JsonObject old = oldItem.fields();
    JsonObject current = currentItem.fields();
    return rules.credentialGroups().stream()
        .filter(group -> !rules.differingFields(group.passwordFields(), old, current).isEmpty())
        .flatMap(group -> rules.differingFields(group.accountFields(), old, current).stream())
        .distinct()
        .toList();
  }

  /** Compares the credentials that the server rotates by itself, which {@code diff} ignores. */
  private boolean haveCredentialsRotated() {
    FieldRules rules = oldItem.fieldRules();
    return rules.credentialFields().stream()
        .filter(rules.ignoredFields()::contains)
        .anyMatch(
            field -> !Objects.equals(oldItem.fields().get(field), currentItem.fields().get(field)));
  }

  /**
   * Returns the item's old storage records, together with the newer records that still belong to
   * the item, such as secret IDs issued since the snapshot.
   */
  private Map<String, byte[]> recordsToWrite() {
    Map<String, byte[]> records = new TreeMap<>(oldItem.contentsByKey());
    // Don't bring back secret IDs that may have expired or been used up.
    records.keySet().removeAll(oldItem.possiblySpentSecretIdKeys(currentItem));
    // Extra records, such as an OIDC key's public keys, belong to the credentials.
    if (!revertsCredentials) {
      records.keySet().removeAll(oldItem.extraStorageKeys());
    }

    Set<String> keptKeys = new HashSet<>();
    if (oldItem.secretIdPrefix().equals(currentItem.secretIdPrefix())) {
      keptKeys.addAll(currentItem.secretIdStorageKeys(_ -> true));
    }
    if (oldItem.id().equals(currentItem.id())) {
      currentItem.extraStorageKeys().stream()
          .filter(key -> !records.containsKey(key))
          .forEach(keptKeys::add);
    }
    keptKeys.forEach(key -> records.put(key, currentItem.contentsByKey().get(key)));
    return records;
  }

  private List<Note> oldCredentialRemarks(List<String> credentials) {
    List<Note> remarks = new ArrayList<>();
    if (!credentials.isEmpty()) {
      remarks.add(
          holdsKeyMaterial(currentItem)
              ? SideEffect.DESTROYS_KEY.note()
              : SideEffect.REPLACES_CREDENTIALS.noteWithValues(credentials));
      if (isOverdueOidcKey(oldItem, currentRecord.takenAt())) {
        remarks.add(SideEffect.OVERDUE_KEY.note());
      }
    }
    if (!oldItem.secretIdPrefix().equals(currentItem.secretIdPrefix())
        && currentItem.secretIdCount() > 0) {
      remarks.add(SideEffect.INVALIDATES_SECRET_IDS.note(currentItem.secretIdCount()));
    }
    return remarks;
  }

  private JsonObject recordWithCurrentCredentials(List<String> keptAccountFields) {
    FieldRules rules = oldItem.fieldRules();
    JsonObject fields = oldItem.fields().deepCopy();
    for (Collection<String> names :
        List.of(rules.credentialFields(), rules.ignoredFields(), keptAccountFields)) {
      FieldRules.copyFields(names, currentItem.fields().deepCopy(), fields);
    }
    FieldRules.copyFields(
        rules.emptiedPasswordFields(oldItem.fields(), currentItem.fields()),
        oldItem.fields(),
        fields);
    return rules.unflatten(fields);
  }

  private static boolean isOverdueOidcKey(StoredItem item, Instant now) {
    return item.parsedKey().type().format() == RecordType.RecordFormat.OIDC_KEY
        && Json.text(item.fields(), "next_rotation")
            .map(Instant::parse)
            .filter(now::isAfter)
            .isPresent();
  }

  private static boolean holdsKeyMaterial(StoredItem item) {
    RecordType type = item.parsedKey().type();
    return type.holdsKeyMaterial()
        || type.format() == RecordType.RecordFormat.OIDC_KEY
        || item.parsedKey().relativeKey().equals("config/ca_private_key");
  }
}
