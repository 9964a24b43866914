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
 * The parts of an item that its main storage record holds in the first ({@code old}) and the second
 * snapshot ({@code after}). Both are empty if only the item's other records differ.
 */
final class DifferingItem {
  private final ItemPart firstSeenPart;
  Optional<ItemPart> old = Optional.empty();
  Optional<ItemPart> after = Optional.empty();

  DifferingItem(ItemPart firstSeenPart) {
    this.firstSeenPart = firstSeenPart;
  }

  /**
   * Returns the part that gives the item its path and type: the oldest main part, if it has one.
   */
  ItemPart leadingPart() {
    return old.or(() -> after).orElse(firstSeenPart);
  }

  Stream<ItemPart> presentMainParts() {
    return Stream.concat(old.stream(), after.stream());
  }

  /**
   * Returns the item's main parts in the two snapshots, as {@link #presentMainParts} does, or the
   * part from another of its records if there are none. The same part can appear twice.
   */
  Stream<ItemPart> mainPartsOrFallback() {
    return Stream.concat(Stream.of(leadingPart()), after.stream());
  }

  Set<String> paths() {
    return mainPartsOrFallback()
        .flatMap(part -> Stream.concat(Stream.of(part.path()), part.tunedMountPath().stream()))
        .collect(Collectors.toSet());
  }

  Optional<ChangedItem.PolicyTexts> policy() {
    return leadingPart()
        .type()
        .fieldRules()
        .document()
        .map(field ->
            new ChangedItem.PolicyTexts(
                old.flatMap(part -> Json.text(part.fields(), field)).orElse(""),
                after.flatMap(part -> Json.text(part.fields(), field)).orElse("")));
  }

  boolean isUpgraded() {
    return old.isPresent() && after.isPresent() && KvUpgrades.isUpgrade(old.get(), after.get());
  }

  /**
   * Returns when the item was last written according to the second snapshot. Returns empty if that
   * is unknown, or no later than in the first snapshot.
   */
  Optional<Instant> changedAt() {
    Optional<Instant> earlier = old.flatMap(ItemPart::changedAt);
    return after
        .flatMap(ItemPart::changedAt)
        .filter(time -> earlier.map(time::isAfter).orElse(true))
        .map(time -> time.truncatedTo(SECONDS));
  }

  Kind kind() {
    if (hasDefaults()) {
      return Kind.CHANGED;
    }
    if (old.isEmpty() || after.isEmpty()) {
      return old.isEmpty() ? Kind.ADDED : Kind.DELETED;
    }
    boolean deleted = after.get().isSoftDeleted();
    if (deleted == old.get().isSoftDeleted()) {
      return Kind.CHANGED;
    }
    return deleted ? Kind.DELETED : Kind.ADDED;
  }

  /** Returns whether the item is a setting that has default values while it has no record. */
  private boolean hasDefaults() {
    return leadingPart().type().form().hasDefaults();
  }

  /** Compares the item's fields. The first snapshot can be the newer one. */
  ItemComparison compareFields(ComparedSnapshot first, ComparedSnapshot second) {
    if (old.isPresent() && after.isPresent()) {
      return first.takenAt.isAfter(second.takenAt)
          ? ItemComparison.backward(after.get(), old.get())
          : ItemComparison.forward(old.get(), after.get());
    }
    if (!hasDefaults()) {
      return new ItemComparison(List.of(), false);
    }
    JsonObject oldFields = old.map(ItemPart::fields).orElse(Json.of());
    JsonObject newFields = after.map(ItemPart::fields).orElse(Json.of());
    return new ItemComparison(
        leadingPart().type().fieldRules().changesBetween(oldFields, newFields), false);
  }
}
