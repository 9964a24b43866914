package vaultsnapshot.cli.recover;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.access.AccessChanges;

/** A heading with a line for each path. It prints nothing without a path. */
final class Section {
  /** One long path mustn't push the details of all lines to the right. */
  private static final int MAX_ALIGNED = 48;

  private static final int MAX_LINE = 120;

  /** With more characters, each remark after a colon gets a line. */
  private static final int MAX_REMARKS = 80;

  /** Even the shortest list shows so many remarks of a path. */
  private static final int MIN_REMARKS = 5;

  private final String title;
  private final boolean hasColumns;
  private final Map<String, Set<String>> remarks = new TreeMap<>();
  private final Map<String, List<String>> advice = new HashMap<>();
  private final Set<String> paused = new HashSet<>();
  private final Set<String> irreversible = new HashSet<>();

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

  /** Returns the section that stands first. */
  static Section ofAccess(boolean hasColumns) {
    return new Section(
        AccessChanges.HEADING + ". To leave one out, add --exclude PATH", hasColumns);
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

  /** Says that Vault loses the present value of a path for good. */
  void markIrreversible(String path) {
    irreversible.add(path);
  }

  /** Sets the lines below a path. */
  void advise(String path, List<String> lines) {
    advice.put(path, lines);
  }

  int size() {
    return remarks.size();
  }

  /** Returns whole lines. Too many paths are shortened to their folders, and counted. */
  String text(Folding folding) {
    if (remarks.isEmpty()) {
      return "";
    }
    List<FolderGroup> groups = FolderGroup.of(remarks.keySet(), folding.limit());
    int width =
        groups.stream()
            .map(FolderGroup::label)
            .filter(label -> !remarks.containsKey(label) || !remarksOf(label).isEmpty())
            .mapToInt(String::length)
            .filter(length -> length <= MAX_ALIGNED)
            .max()
            .orElse(0);
    StringBuilder text = new StringBuilder(title + "\n");
    groups.forEach(group -> text.append(entry(group, width, folding)));
    if (groups.size() < remarks.size()) {
      String lost =
          irreversible.isEmpty()
              ? ""
              : " For %d, the present value is lost for good.".formatted(irreversible.size());
      text.append(
          "  %s in all.%s To see each, add --all.\n"
              .formatted(Amounts.count(size(), "item"), lost));
    }
    return text.toString();
  }

  /** A folder gets what all its paths have in common, and the advice for its first path. */
  private String entry(FolderGroup group, int width, Folding folding) {
    String first = group.paths().getFirst();
    Set<String> common = new LinkedHashSet<>(remarksOf(first));
    group.paths().forEach(path -> common.retainAll(remarksOf(path)));
    List<String> shown =
        new Folding(Math.max(folding.limit(), MIN_REMARKS))
            .first(List.copyOf(common)).stream().map(folding::cut).toList();
    StringBuilder text = new StringBuilder(line(group.label(), shown, width));
    text.append(group.paths().stream().anyMatch(paused::contains) ? " [pause]\n" : "\n");
    group.paths().stream()
        .filter(advice::containsKey)
        .findFirst()
        .ifPresent(example -> {
          if (group.paths().size() > 1) {
            text.append("      For example, %s:\n".formatted(Printable.line(example)));
          }
          advice
              .getOrDefault(example, List.of())
              .forEach(line -> text.append("      ").append(Printable.line(line)).append('\n'));
        });
    return text.toString();
  }

  private String line(String label, List<String> texts, int width) {
    String start = "  " + Printable.line(label);
    List<String> safe = texts.stream().map(Printable::line).toList();
    if (safe.isEmpty()) {
      return start;
    }
    if (!hasColumns) {
      return start
          + ": "
          + String.join(String.join(", ", safe).length() > MAX_REMARKS ? "\n    " : ", ", safe);
    }
    String line =
        start + " ".repeat(Math.max(0, width - label.length()) + 2) + String.join("; ", safe);
    return line.length() <= MAX_LINE ? line : start + "\n      " + String.join("\n      ", safe);
  }

  private Set<String> remarksOf(String path) {
    return remarks.getOrDefault(path, Set.of());
  }
}
