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
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Plans the write of an old item over one that exists in the running cluster. Either the old
 * records are written whole, or the old settings are combined with the current credentials.
 */
final class ItemOverwrite {
  private final StoredItem old;
  private final StoredItem current;
  private final boolean revertsCredentials;
  private final ItemPart currentPart;
  private final ItemComparison comparison;

  ItemOverwrite(StoredItem old, StoredItem current, boolean revertsCredentials) {
    this.old = old;
    this.current = current;
    this.revertsCredentials = revertsCredentials;
    this.currentPart = current.mainPart().orElseThrow();
    this.comparison = ItemComparison.backward(old.mainPart().orElseThrow(), currentPart);
  }

  Write plan() throws IOException {
    List<String> lostCredentials = lostCredentials();
    List<String> boundFields = revertsCredentials ? List.of() : boundToCurrentPassword();
    List<FieldDiff> settings = changedSettingsExcept(boundFields);
    if (revertsCredentials
        && ItemComparison.isTransitKeyRolledBack(old.mainPart().orElseThrow(), currentPart)) {
      // The current key has only some of the old key's versions, so the write adds the others.
      Difference difference =
          overwriteDifference(settings, List.of(SideEffect.ADDS_KEY_VERSIONS.note()));
      return new Write(difference.withMark(Difference.Mark.CREATED_AGAIN), oldRecords());
    }

    boolean keepsCredentials =
        !revertsCredentials && !currentPart.type().fieldRules().credentials().isEmpty();
    Write write =
        keepsCredentials
            ? writeOldSettings(settings, lostCredentials, boundFields)
            : writeOldRecords(settings, lostCredentials);
    return comparison.isRecreated()
        ? new Write(write.difference().asRecreated(), write.records())
        : write;
  }

  /** Returns the names of the old credentials that the current item no longer has. */
  private List<String> lostCredentials() {
    List<String> lost = old.credentialsLostIn(current);
    if (lost.isEmpty() && revertsCredentials && isRotated()) {
      return List.of("key material");
    }
    return lost;
  }

  private List<FieldDiff> changedSettingsExcept(List<String> boundFields) {
    List<String> boundNames = planNames(boundFields);
    Set<String> settingNames =
        comparison.nonCredentialChanges().stream()
            .map(FieldChange::name)
            .filter(name -> !boundNames.contains(name))
            .collect(Collectors.toSet());
    return FieldDiffs.between(currentPart.type().fieldRules(), current.fields(), old.fields())
        .stream()
        .filter(field -> settingNames.contains(field.name()))
        .toList();
  }

  private Write writeOldRecords(List<FieldDiff> settings, List<String> lostCredentials) {
    Map<String, byte[]> records = oldRecords();
    List<Note> remarks = new ArrayList<>(describeOldCredentials(lostCredentials));
    if (!old.id().equals(current.id())) {
      remarks.add(SideEffect.ORIGINAL_ID.note());
    }
    boolean changesAnything = !settings.isEmpty() || !remarks.isEmpty();
    if (revertsCredentials && changesAnything && RecordComparison.isStaticRole(old)) {
      remarks.add(SideEffect.ROTATES_PASSWORD.note());
    }
    return new Write(overwriteDifference(settings, remarks), records);
  }

  /** Writes the old settings with the current credentials. Only an erased password is refilled. */
  private Write writeOldSettings(
      List<FieldDiff> settings, List<String> lostCredentials, List<String> boundFields)
      throws IOException {
    JsonObject mainRecord = withCurrentCredentials(boundFields);
    List<String> refilled =
        currentPart.type().fieldRules().erasedPasswords(old.fields(), current.fields()).stream()
            .map(FieldRules::planName)
            .toList();
    List<Note> remarks =
        refilled.isEmpty()
            ? List.of()
            : List.of(SideEffect.REFILLS_CREDENTIALS.noteWithValues(refilled));
    // This also changes the record, so it comes before the record is serialized.
    List<Note> problems =
        current.parsedKey().isTransitKey()
            ? TransitRecords.fitVersions(mainRecord, current)
            : List.of();
    Map<String, byte[]> records = new TreeMap<>(current.records());
    records.put(old.parsedKey().storageKey(), RecordComparison.bytes(mainRecord));

    Difference difference = overwriteDifference(settings, remarks).withProblems(problems);
    if (!boundFields.isEmpty()) {
      difference =
          difference.withProblems(
              List.of(ItemProblem.ACCOUNT_KEPT.noteWithValues(planNames(boundFields))));
    }
    List<String> stillLost =
        lostCredentials.stream().filter(name -> !refilled.contains(name)).toList();
    // If nothing is written, no remark says that the item was created again. So list that among the
    // things that aren't recovered.
    if (difference.state() == State.SAME && comparison.isRecreated() && !stillLost.isEmpty()) {
      difference = difference.withOmissions(List.of(SideEffect.RECREATED.note()));
    }
    return new Write(
        difference.withOmissions(MergeSkipReason.KEPT_CREDENTIALS.noteIfAny(stillLost)), records);
  }

  private static List<String> planNames(List<String> fields) {
    return fields.stream().map(FieldRules::planName).toList();
  }

  /**
   * Returns the changed fields that must keep their current values, because the password that
   * belongs to them has changed too and is kept. Examples are a username, a URL and a certificate.
   */
  private List<String> boundToCurrentPassword() {
    FieldRules rules = old.fieldRules();
    return rules.accounts().stream()
        .filter(account ->
            !rules
                .differingFields(account.passwordFields(), old.fields(), current.fields())
                .isEmpty())
        .flatMap(account ->
            rules
                .differingFields(account.fieldsBoundToPassword(), old.fields(), current.fields())
                .stream())
        .distinct()
        .toList();
  }

  /**
   * Returns whether the credentials that the server rotates automatically differ between the item's
   * old and current state. {@code diff} ignores those credentials.
   */
  private boolean isRotated() {
    FieldRules rules = old.fieldRules();
    return rules.credentials().stream()
        .filter(rules.ignored()::contains)
        .anyMatch(field -> !Objects.equals(old.fields().get(field), current.fields().get(field)));
  }

  /**
   * Returns the item's old storage records, together with the newer records that still belong to
   * the item, such as secret IDs issued since the snapshot.
   */
  private Map<String, byte[]> oldRecords() {
    Map<String, byte[]> records = new TreeMap<>(old.records());
    // Don't bring back secret IDs that may have expired or been used up.
    records.keySet().removeAll(old.secretIdKeysPossiblySpentBy(current));
    if (!revertsCredentials) {
      records.keySet().removeAll(old.extraStorageKeys());
    }

    Set<String> kept = new HashSet<>();
    if (old.secretIdPrefix().equals(current.secretIdPrefix())) {
      kept.addAll(current.secretIdKeys(_ -> true));
    }
    if (old.id().equals(current.id())) {
      current.extraStorageKeys().stream()
          .filter(key -> !records.containsKey(key))
          .forEach(kept::add);
    }
    kept.forEach(key -> records.put(key, current.records().get(key)));
    return records;
  }

  private List<Note> describeOldCredentials(List<String> credentials) {
    List<Note> remarks = new ArrayList<>();
    if (!credentials.isEmpty()) {
      remarks.add(
          holdsKey(current)
              ? SideEffect.DESTROYS_KEY.note()
              : SideEffect.REPLACES_CREDENTIALS.noteWithValues(credentials));
      if (isOverdueOidcKey(old, currentPart.takenAt())) {
        remarks.add(SideEffect.OVERDUE_KEY.note());
      }
    }
    if (!old.secretIdPrefix().equals(current.secretIdPrefix()) && current.secretIdCount() > 0) {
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
  private JsonObject withCurrentCredentials(List<String> bound) {
    FieldRules rules = old.fieldRules();
    JsonObject fields = old.fields().deepCopy();
    for (Collection<String> kept : List.of(rules.credentials(), rules.ignored(), bound)) {
      FieldRules.copyFields(kept, current.fields().deepCopy(), fields);
    }
    FieldRules.copyFields(
        rules.erasedPasswords(old.fields(), current.fields()), old.fields(), fields);
    return rules.unflatten(fields);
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
}
