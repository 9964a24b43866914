package vaultsnapshot.recovery.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * An item that won't be as it was in the snapshot: the plan skips all or part of it, its write
 * failed, or it needs repair.
 *
 * @param fields the fields that differ from the snapshot, or an empty list if they aren't known
 */
public record Skip(FullPath path, Category category, List<Note> reasons, List<FieldDiff> fields) {

  /** What a skip means for the user. */
  public enum Category {
    /** Nothing at all is written until the problem is fixed. */
    BLOCKER,
    /** The incident added the item, and it still grants access. */
    ADDED_ACCESS,

    /** Writing the item would lose changes that were made after the incident. */
    CONFLICT,
    /** The item can't be written, or the write failed. */
    FAILED,
    /** The item is written, but won't work as before. */
    NEEDS_REPAIR,
    /** The snapshot doesn't have the item. */
    ABSENT,
    /** The item differs, and the user hasn't asked to overwrite it. */
    KEPT,
    /** A part of the item is left out by design. */
    OMITTED,
    /** The item was created after the snapshot. */
    ADDED
  }

  public Skip(FullPath path, Category category, List<Note> reasons) {
    this(path, category, reasons, List.of());
  }

  public Skip(FullPath path, Category category, Note reason) {
    this(path, category, List.of(reason));
  }

  public boolean hasReason(Note.Code code) {
    return reasons.stream().anyMatch(note -> note.is(code));
  }

  public boolean isKeptForItsTimes() {
    return reasons.stream().allMatch(Note::saysKeptForItsTimes);
  }

  /** The only remedy for such a skip is a new plan, because {@code --plan} allows no selection. */
  public boolean outdatesSavedPlan() {
    return hasReason(ItemProblem.CHANGED_SINCE_SAVED);
  }

  /** Returns whether a mount can only be recovered after a manual step. */
  public boolean mountNeedsManualStep() {
    return category == Category.BLOCKER
        && path.endsWithSlash()
        && (hasReason(ItemProblem.ERROR) || hasReason(ItemProblem.PLUGIN_MISSING));
  }

  public boolean isFailure() {
    return switch (category) {
      case BLOCKER, ADDED_ACCESS, CONFLICT, FAILED, NEEDS_REPAIR, ABSENT -> true;
      case KEPT, OMITTED, ADDED -> false;
    };
  }

  /** Sorts skips, and joins those with the same path and category. Drops skips without a reason. */
  public static List<Skip> sortAndMerge(List<Skip> skips) {
    Map<Skip, Skip> merged =
        new TreeMap<>(Comparator.comparing(Skip::path).thenComparing(Skip::category));
    skips.stream()
        .filter(skip -> !skip.reasons.isEmpty())
        .forEach(skip -> merged.merge(skip, skip, Skip::mergedWith));
    return List.copyOf(merged.values());
  }

  private Skip mergedWith(Skip other) {
    return new Skip(
        path,
        category,
        Stream.concat(reasons.stream(), other.reasons.stream()).distinct().toList(),
        Stream.concat(fields.stream(), other.fields.stream()).distinct().toList());
  }
}
