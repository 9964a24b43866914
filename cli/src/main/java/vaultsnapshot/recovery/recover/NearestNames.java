package vaultsnapshot.recovery.recover;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Keeps the few names that are most similar to a mistyped one, in constant memory. */
public final class NearestNames {
  private static final int MAX_SHOWN = 8;

  private final Set<String> typedPairs;
  private final TreeSet<ScoredName> nearest =
      new TreeSet<>(
          Comparator.comparingDouble(ScoredName::similarity)
              .reversed()
              .thenComparing(ScoredName::name));
  private long addedCount;

  private record ScoredName(String name, double similarity) {}

  NearestNames(String typedName) {
    this.typedPairs = letterPairsIn(typedName);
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
   * Similarity is the share of adjacent letter pairs that a name shares with the typed one. An edit
   * distance would miss a shortened or reordered name.
   */
  void add(String name) {
    Set<String> pairs = letterPairsIn(name);
    long common = pairs.stream().filter(typedPairs::contains).count();
    nearest.add(new ScoredName(name, (double) common / (pairs.size() + typedPairs.size())));
    if (nearest.size() > MAX_SHOWN) {
      nearest.pollLast();
    }
    addedCount++;
  }

  private static Set<String> letterPairsIn(String name) {
    String text = " " + name.toLowerCase(Locale.ROOT) + " ";
    return IntStream.range(0, text.length() - 1)
        .mapToObj(start -> text.substring(start, start + 2))
        .collect(Collectors.toSet());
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
