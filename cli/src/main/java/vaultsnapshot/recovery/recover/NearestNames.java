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

  private final Set<String> wantedPairs;
  private final TreeSet<Rated> nearest =
      new TreeSet<>(
          Comparator.comparingDouble(Rated::likeness).reversed().thenComparing(Rated::name));
  private long count;

  private record Rated(String name, double likeness) {}

  NearestNames(String wanted) {
    this.wantedPairs = pairsIn(wanted);
  }

  /** Returns the most similar of at least one name. */
  public static String nearest(String wanted, Collection<String> names) {
    NearestNames list = new NearestNames(wanted);
    names.forEach(list::add);
    return list.nearest.first().name();
  }

  static Note list(String wanted, Collection<String> paths) {
    NearestNames list = new NearestNames(wanted);
    paths.forEach(list::add);
    return list.asNote();
  }

  /**
   * Considers a candidate name, and keeps it if it is among the most similar so far. Similarity is
   * the share of adjacent letter pairs that it has in common with the mistyped name.
   */
  void add(String name) {
    Set<String> pairs = pairsIn(name);
    long common = pairs.stream().filter(wantedPairs::contains).count();
    nearest.add(new Rated(name, (double) common / (pairs.size() + wantedPairs.size())));
    if (nearest.size() > MAX_SHOWN) {
      nearest.pollLast();
    }
    count++;
  }

  private static Set<String> pairsIn(String name) {
    String text = " " + name.toLowerCase(Locale.ROOT) + " ";
    return IntStream.range(0, text.length() - 1)
        .mapToObj(start -> text.substring(start, start + 2))
        .collect(Collectors.toSet());
  }

  boolean isEmpty() {
    return count == 0;
  }

  Note asNote() {
    return new Note(
        ItemProblem.SIMILAR_PATHS,
        nearest.stream().map(each -> new FullPath(each.name())).toList(),
        List.of(Long.toString(count - nearest.size())));
  }
}
