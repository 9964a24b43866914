package vaultsnapshot.recovery.inspect.diff;

import static java.time.temporal.ChronoUnit.SECONDS;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;

/**
 * An item that differs between two snapshots. {@link #inFirst} and {@link #inSecond} hold its
 * <i>main record</i>, without which it doesn't exist. If only secondary records differ, both are
 * empty, and {@link #kind} is meaningless.
 */
final class DifferingItem {
  private final ItemRecord fallbackRecord;
  Optional<ItemRecord> inFirst = Optional.empty();
  Optional<ItemRecord> inSecond = Optional.empty();

  DifferingItem(ItemRecord fallbackRecord) {
    this.fallbackRecord = fallbackRecord;
  }

  /** Returns the record that gives the item its path and type: a main one, if there is any. */
  ItemRecord preferredRecord() {
    return inFirst.or(() -> inSecond).orElse(fallbackRecord);
  }

  Stream<ItemRecord> mainRecords() {
    return Stream.concat(inFirst.stream(), inSecond.stream());
  }

  /** Returns the main records, or else a secondary one. Callers collect sets, so one may repeat. */
  Stream<ItemRecord> preferredRecords() {
    return Stream.concat(Stream.of(preferredRecord()), inSecond.stream());
  }

  Set<String> paths() {
    return preferredRecords()
        .flatMap(
            record -> Stream.concat(Stream.of(record.path()), record.tunedMountPath().stream()))
        .collect(Collectors.toSet());
  }

  Optional<ChangedItem.PolicyTexts> policyTexts() {
    return preferredRecord()
        .type()
        .fieldRules()
        .policyTextField()
        .map(field ->
            new ChangedItem.PolicyTexts(
                inFirst.flatMap(record -> Json.text(record.fields(), field)).orElse(""),
                inSecond.flatMap(record -> Json.text(record.fields(), field)).orElse("")));
  }

  boolean wasUpgradedToKvV2() {
    return inFirst.isPresent()
        && inSecond.isPresent()
        && KvUpgrades.isUpgrade(inFirst.get(), inSecond.get());
  }

  /** Returns the second snapshot's time of the last write, if it is later than the first's. */
  Optional<Instant> changedAt() {
    Optional<Instant> earlierChangeTime = inFirst.flatMap(ItemRecord::changedAt);
    return inSecond
        .flatMap(ItemRecord::changedAt)
        .filter(time -> earlierChangeTime.map(time::isAfter).orElse(true))
        .map(time -> time.truncatedTo(SECONDS));
  }

  Kind kind() {
    if (hasDefaults()) {
      return Kind.CHANGED;
    }
    if (inFirst.isEmpty() || inSecond.isEmpty()) {
      return inFirst.isEmpty() ? Kind.ADDED : Kind.DELETED;
    }
    boolean isSoftDeletedInSecond = inSecond.get().isSoftDeleted();
    if (isSoftDeletedInSecond == inFirst.get().isSoftDeleted()) {
      return Kind.CHANGED;
    }
    return isSoftDeletedInSecond ? Kind.DELETED : Kind.ADDED;
  }

  /** Returns whether the item is a setting that has default values while it has no record. */
  private boolean hasDefaults() {
    return preferredRecord().type().format().isSettings();
  }

  /** Compares the item's fields. The first snapshot can be the newer one. */
  ItemComparison compareFields(DiffSide first, DiffSide second) {
    if (inFirst.isPresent() && inSecond.isPresent()) {
      return first.takenAt.isAfter(second.takenAt)
          ? ItemComparison.backward(inSecond.get(), inFirst.get())
          : ItemComparison.forward(inFirst.get(), inSecond.get());
    }
    if (!hasDefaults()) {
      return new ItemComparison(List.of(), /* isRecreated= */ false);
    }
    JsonObject firstFields = inFirst.map(ItemRecord::fields).orElse(Json.of());
    JsonObject secondFields = inSecond.map(ItemRecord::fields).orElse(Json.of());
    return new ItemComparison(
        preferredRecord().type().fieldRules().changesBetween(firstFields, secondFields),
        /* isRecreated= */ false);
  }
}
