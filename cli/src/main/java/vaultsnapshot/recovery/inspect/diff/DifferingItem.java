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
import vaultsnapshot.recovery.snapshot.items.ItemPart;

/**
 * An item that differs between two snapshots. {@link ItemChangeCollector} sets what its main
 * storage record holds in the first ({@code partBefore}) and the second ({@code partAfter}). Both
 * are empty if only its other records differ, and {@link #kind} is then meaningless.
 */
final class DifferingItem {
  private final ItemPart firstSeenPart;
  Optional<ItemPart> partBefore = Optional.empty();
  Optional<ItemPart> partAfter = Optional.empty();

  DifferingItem(ItemPart firstSeenPart) {
    this.firstSeenPart = firstSeenPart;
  }

  /** Returns the part that gives the item its path and type: the first main part, if it has one. */
  ItemPart identifyingPart() {
    return partBefore.or(() -> partAfter).orElse(firstSeenPart);
  }

  Stream<ItemPart> presentMainParts() {
    return Stream.concat(partBefore.stream(), partAfter.stream());
  }

  /** Returns the main parts, or else a part of another record. The same part can appear twice. */
  Stream<ItemPart> mainPartsOrFallback() {
    return Stream.concat(Stream.of(identifyingPart()), partAfter.stream());
  }

  Set<String> paths() {
    return mainPartsOrFallback()
        .flatMap(part -> Stream.concat(Stream.of(part.path()), part.tunedMountPath().stream()))
        .collect(Collectors.toSet());
  }

  Optional<ChangedItem.PolicyTexts> policyTexts() {
    return identifyingPart()
        .type()
        .fieldRules()
        .policyTextField()
        .map(field ->
            new ChangedItem.PolicyTexts(
                partBefore.flatMap(part -> Json.text(part.fields(), field)).orElse(""),
                partAfter.flatMap(part -> Json.text(part.fields(), field)).orElse("")));
  }

  boolean wasUpgradedToKvV2() {
    return partBefore.isPresent()
        && partAfter.isPresent()
        && KvUpgrades.isUpgrade(partBefore.get(), partAfter.get());
  }

  /** Returns the second snapshot's time of the last write, if it is later than the first's. */
  Optional<Instant> changedAt() {
    Optional<Instant> earlierChangeTime = partBefore.flatMap(ItemPart::changedAt);
    return partAfter
        .flatMap(ItemPart::changedAt)
        .filter(time -> earlierChangeTime.map(time::isAfter).orElse(true))
        .map(time -> time.truncatedTo(SECONDS));
  }

  Kind kind() {
    if (hasDefaults()) {
      return Kind.CHANGED;
    }
    if (partBefore.isEmpty() || partAfter.isEmpty()) {
      return partBefore.isEmpty() ? Kind.ADDED : Kind.DELETED;
    }
    boolean isSoftDeletedAfter = partAfter.get().isSoftDeleted();
    if (isSoftDeletedAfter == partBefore.get().isSoftDeleted()) {
      return Kind.CHANGED;
    }
    return isSoftDeletedAfter ? Kind.DELETED : Kind.ADDED;
  }

  /** Returns whether the item is a setting that has default values while it has no record. */
  private boolean hasDefaults() {
    return identifyingPart().type().form().hasDefaults();
  }

  /** Compares the item's fields. The first snapshot can be the newer one. */
  ItemComparison compareFields(SnapshotCursor first, SnapshotCursor second) {
    if (partBefore.isPresent() && partAfter.isPresent()) {
      return first.takenAt.isAfter(second.takenAt)
          ? ItemComparison.laterToEarlier(partAfter.get(), partBefore.get())
          : ItemComparison.earlierToLater(partBefore.get(), partAfter.get());
    }
    if (!hasDefaults()) {
      return new ItemComparison(List.of(), /* isRecreated= */ false);
    }
    JsonObject oldFields = partBefore.map(ItemPart::fields).orElse(Json.of());
    JsonObject newFields = partAfter.map(ItemPart::fields).orElse(Json.of());
    return new ItemComparison(
        identifyingPart().type().fieldRules().changesBetween(oldFields, newFields),
        /* isRecreated= */ false);
  }
}
