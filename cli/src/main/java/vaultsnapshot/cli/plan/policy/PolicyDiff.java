package vaultsnapshot.cli.plan.policy;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.AbstractDelta;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.text.Printable;

/**
 * Compares two versions of a Vault policy: rule by rule for text output, and line by line for JSON
 * output.
 */
public final class PolicyDiff {
  private static final int CONTEXT_LINES = 2;

  /**
   * The most lines or rules, in both policies together, that are compared. The diff algorithm's
   * time grows with the square of the number of edits, so larger policies are shown as entirely
   * replaced.
   */
  private static final int MAX_LINES = 20_000;

  private static final Pattern BLOCK = Pattern.compile("\\s*\"?(path|rule)\\b");

  private static final Pattern INDENT = Pattern.compile("\\r?\\n[ \\t]*");

  private PolicyDiff() {}

  /**
   * Returns a line-by-line diff, whose lines start with {@code "- "}, {@code "+ "}, or two spaces
   * for context.
   */
  public static List<String> lines(String before, String after) {
    List<String> old = before.lines().toList();
    List<String> wanted = after.lines().toList();
    List<String> all = new ArrayList<>();
    if (old.equals(wanted)) {
      return before.equals(after) ? List.of() : List.of("  (only line endings differ)");
    }
    if (old.size() + wanted.size() > MAX_LINES) {
      add(all, "- ", old);
      add(all, "+ ", wanted);
      return all;
    }
    int next = 0;
    for (AbstractDelta<String> delta :
        DiffUtils.diff(old, wanted, new MyersDiffWithLinearSpace<>()).getDeltas()) {
      add(all, "  ", old.subList(next, delta.getSource().getPosition()));
      add(all, "- ", delta.getSource().getLines());
      add(all, "+ ", delta.getTarget().getLines());
      next = delta.getSource().getPosition() + delta.getSource().size();
    }
    add(all, "  ", old.subList(next, old.size()));
    return withoutDistantLines(removalsFirst(all));
  }

  /**
   * Returns a diff of only the changed rules, each on one line with its path. Falls back to a
   * line-by-line diff if a policy can't be split into rules.
   */
  static List<String> rules(String before, String after) {
    Optional<List<PolicyFormatter.Rule>> old = PolicyFormatter.of(before);
    Optional<List<PolicyFormatter.Rule>> wanted = PolicyFormatter.of(after);
    if (old.isEmpty() || wanted.isEmpty() || old.get().size() + wanted.get().size() > MAX_LINES) {
      return lines(before, after);
    }
    List<String> removed = new ArrayList<>();
    List<String> added = new ArrayList<>();
    for (AbstractDelta<String> delta :
        DiffUtils.diff(linesOf(old.get()), linesOf(wanted.get()), new MyersDiffWithLinearSpace<>())
            .getDeltas()) {
      removed.addAll(delta.getSource().getLines());
      added.addAll(delta.getTarget().getLines());
    }
    List<String> changed = new ArrayList<>(RulePairs.of(removed, added));
    if (changed.isEmpty()) {
      return before.equals(after) ? List.of() : List.of("  (only whitespace differs)");
    }
    if (isReformatted(old.get(), wanted.get())) {
      changed.add("  (whitespace differs too)");
    }
    return changed;
  }

  private static List<String> linesOf(List<PolicyFormatter.Rule> rules) {
    return rules.stream().map(rule -> Printable.escapeLine(rule.line())).toList();
  }

  /**
   * Returns whether the two policies also differ in whitespace: either an unchanged rule is laid
   * out differently, or their first indented lines have different indentation.
   */
  private static boolean isReformatted(
      List<PolicyFormatter.Rule> old, List<PolicyFormatter.Rule> wanted) {
    Set<String> lines = old.stream().map(PolicyFormatter.Rule::line).collect(Collectors.toSet());
    Set<PolicyFormatter.Rule> same = Set.copyOf(old);
    return wanted.stream().anyMatch(rule -> lines.contains(rule.line()) && !same.contains(rule))
        || Stream.of(old, wanted)
                .flatMap(rules ->
                    rules.stream()
                        .flatMap(rule -> INDENT.matcher(rule.source()).results())
                        .limit(1))
                .map(MatchResult::group)
                .distinct()
                .count()
            > 1;
  }

  private static void add(List<String> all, String marker, List<String> lines) {
    lines.forEach(line -> all.add(marker + Printable.escapeLine(line.replace("\t", "  "))));
  }

  /**
   * Sorts each block of changed lines in place, so that its removed lines precede its added ones.
   */
  private static List<String> removalsFirst(List<String> lines) {
    int start = 0;
    for (int end = 0; end <= lines.size(); end++) {
      if (end == lines.size() || lines.get(end).startsWith(" ")) {
        lines.subList(start, end).sort(Comparator.comparing(line -> line.startsWith("+")));
        start = end + 1;
      }
    }
    return lines;
  }

  /**
   * Replaces unchanged lines that are far from any change with "...". The first line of each
   * changed block is always kept, because a changed capability is meaningless without its path.
   */
  private static List<String> withoutDistantLines(List<String> all) {
    BitSet kept = new BitSet();
    int block = 0;
    for (int i = 0; i < all.size(); i++) {
      if (BLOCK.matcher(all.get(i).substring(1)).lookingAt()) {
        block = i;
      }
      if (!all.get(i).startsWith(" ")) {
        kept.set(block);
        kept.set(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1);
      }
    }
    return IntStream.range(0, all.size())
        .filter(i -> kept.get(i) || i == 0 || kept.get(i - 1))
        .mapToObj(i -> kept.get(i) ? all.get(i) : "  ...")
        .toList();
  }

  /**
   * Returns the colored diff of two policies. Long lines are split here and indented, because the
   * terminal would continue them at the left margin, where they could be mistaken for lines of the
   * plan.
   */
  public static List<Line> render(String indent, String before, String after, Layout layout) {
    int room =
        layout.isPlain() ? Integer.MAX_VALUE : Math.max(layout.width() - indent.length() - 2, 2);
    List<Line> rendered = new ArrayList<>();
    for (String line : rules(before, after)) {
      Colour colour =
          switch (line.charAt(0)) {
            case '+' -> Colour.GREEN;
            case '-' -> Colour.RED;
            default -> Colour.NONE;
          };
      split(line.substring(2), room)
          .forEach(part ->
              rendered.add(
                  new Line((indent + line.substring(0, 2) + part).stripTrailing(), colour)));
    }
    return rendered;
  }

  private static List<String> split(String text, int columns) {
    List<String> parts = new ArrayList<>();
    StringBuilder part = new StringBuilder();
    int used = 0;
    for (int character : text.codePoints().toArray()) {
      // Count a non-ASCII character as two columns, because a terminal may display it that wide.
      int width = character < 128 ? 1 : 2;
      if (used + width > columns) {
        parts.add(part.toString());
        part.setLength(0);
        used = 0;
      }
      part.appendCodePoint(character);
      used += width;
    }
    parts.add(part.toString());
    return parts;
  }
}
