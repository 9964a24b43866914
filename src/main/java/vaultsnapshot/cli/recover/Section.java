package vaultsnapshot.cli.recover;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.access.AccessChanges;

/** A heading with a line for each path. It prints nothing without a path. */
final class Section {
  /** One long path mustn't push the details of all lines to the right. */
  private static final int MAX_ALIGNED = 48;

  private static final int MAX_LINE = 120;

  /** With more characters, each remark after a colon gets a line. */
  private static final int MAX_REMARKS = 80;

  /** Up to so many changes of access in a folder are always shown. */
  private static final int MAX_UNFOLDED = 8;

  private final String title;
  private final boolean hasColumns;
  private final Map<String, Set<String>> remarks = new TreeMap<>();
  private final Map<String, List<String>> advice = new HashMap<>();
  private final Set<String> paused = new HashSet<>();

  /** Which lines can be shortened to their folders. */
  private Predicate<String> isFoldable =
      path -> remarksOf(path).isEmpty() && !paused.contains(path);

  Section(String title) {
    this(title, true);
  }

  /**
   * @param hasColumns whether the remarks stand in a column, or else after a colon
   */
  Section(String title, boolean hasColumns) {
    this.title = title;
    this.hasColumns = hasColumns;
  }

  /**
   * Returns the section that stands first. All its lines have remarks, so it folds the crowded
   * folders.
   */
  static Section ofAccess(AccessChanges access, boolean hasColumns) {
    Section section =
        new Section(AccessChanges.HEADING + ". To leave one out, add --exclude PATH", hasColumns);
    ToLongFunction<String> neighbours = access.neighbours();
    section.isFoldable =
        path -> neighbours.applyAsLong(path) > MAX_UNFOLDED && !section.advice.containsKey(path);
    return section;
  }

  Section add(String path, Collection<String> more) {
    remarks.computeIfAbsent(path, _ -> new LinkedHashSet<>()).addAll(more);
    return this;
  }

  /** Marks those of its paths that are written in the pause. */
  Section marking(Set<String> inPause) {
    paused.addAll(inPause);
    return this;
  }

  /** Sets the lines below a path. */
  void advise(String path, List<String> lines) {
    advice.put(path, lines);
  }

  boolean has(String path) {
    return remarks.containsKey(path);
  }

  int size() {
    return remarks.size();
  }

  /** Returns whole lines. Many paths can be shortened to their folders. */
  String text(FolderCounts folders) {
    FolderCounts.Summary summary =
        folders.summarize(remarks.keySet().stream().filter(isFoldable).toList());
    int width =
        remarks.keySet().stream()
            .filter(path -> !remarksOf(path).isEmpty())
            .mapToInt(String::length)
            .filter(length -> length <= MAX_ALIGNED)
            .max()
            .orElse(0);
    StringBuilder text = new StringBuilder(remarks.isEmpty() ? "" : title + "\n");
    for (String path : remarks.keySet()) {
      if (!summary.replaced().contains(path)) {
        text.append(line(path, width)).append(paused.contains(path) ? " [pause]\n" : "\n");
        advice
            .getOrDefault(path, List.of())
            .forEach(line -> text.append("      ").append(Printable.line(line)).append('\n'));
      }
    }
    return text + summary.lines();
  }

  private String line(String path, int width) {
    String start = "  " + Printable.line(path);
    List<String> safe = remarksOf(path).stream().map(Printable::line).toList();
    if (safe.isEmpty()) {
      return start;
    }
    if (!hasColumns) {
      return start
          + ": "
          + String.join(String.join(", ", safe).length() > MAX_REMARKS ? "\n    " : ", ", safe);
    }
    String line =
        start + " ".repeat(Math.max(0, width - path.length()) + 2) + String.join("; ", safe);
    return line.length() <= MAX_LINE ? line : start + "\n      " + String.join("\n      ", safe);
  }

  private Set<String> remarksOf(String path) {
    return remarks.getOrDefault(path, Set.of());
  }
}
