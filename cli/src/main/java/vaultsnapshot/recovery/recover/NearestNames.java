package vaultsnapshot.recovery.recover;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import vaultsnapshot.core.text.EditDistance;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Keeps the few names that are most similar to a mistyped one, in constant memory. */
public final class NearestNames {
  private static final int MAX_SHOWN = 8;

  /** The time to compare two names grows with the product of their lengths. */
  private static final int MAX_COMPARED_LENGTH = 100;

  private final String typed;
  private final TreeSet<ScoredName> nearest =
      new TreeSet<>(
          Comparator.comparingDouble(ScoredName::similarity)
              .reversed()
              .thenComparing(ScoredName::name));
  private long addedCount;

  private record ScoredName(String name, double similarity) {}

  NearestNames(String typedName) {
    this.typed = comparedPartOf(typedName);
  }

  /** Returns the most similar name. There must be at least one. */
  public static String nearest(String typedName, Collection<String> names) {
    NearestNames nearestNames = new NearestNames(typedName);
    names.forEach(nearestNames::add);
    return nearestNames.nearest.first().name();
  }

  static Note similarPathsNote(String typedName, Collection<String> paths) {
    NearestNames nearestNames = new NearestNames(typedName);
    paths.forEach(nearestNames::add);
    return nearestNames.asNote();
  }

  /**
   * Similarity is the share of letters that need no edit, so a missing parent path costs little.
   */
  void add(String name) {
    String other = comparedPartOf(name);
    int common = Math.max(typed.length(), other.length()) - EditDistance.between(typed, other);
    nearest.add(new ScoredName(name, common / (typed.length() + other.length() + 1.0)));
    if (nearest.size() > MAX_SHOWN) {
      nearest.pollLast();
    }
    addedCount++;
  }

  private static String comparedPartOf(String name) {
    return name.substring(Math.max(0, name.length() - MAX_COMPARED_LENGTH))
        .toLowerCase(Locale.ROOT);
  }

  boolean isEmpty() {
    return addedCount == 0;
  }

  /** Returns a note with the nearest names, and the number of names that it leaves out. */
  Note asNote() {
    return new Note(
        ItemProblem.SIMILAR_PATHS,
        nearest.stream().map(each -> new FullPath(each.name())).toList(),
        List.of(Long.toString(addedCount - nearest.size())));
  }
}
