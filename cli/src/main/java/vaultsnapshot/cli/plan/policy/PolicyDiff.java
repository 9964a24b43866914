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
import vaultsnapshot.cli.plan.policy.PolicyFormatter.Rule;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.text.TerminalText;

/** Compares two versions of a policy: by rule for text output, and by line for JSON output. */
public final class PolicyDiff {
  private static final int CONTEXT_LINES = 2;

  /**
   * The most lines or rules to compare, in both policies together. Larger policies are shown as
   * entirely replaced, because the diff's time grows with the square of the number of edits.
   */
  private static final int MAX_ELEMENTS = 20_000;

  private static final Pattern BLOCK_START = Pattern.compile("\\s*\"?(path|rule)\\b");

  private static final Pattern INDENT = Pattern.compile("\\r?\\n[ \\t]*");

  private PolicyDiff() {}

  /** Each line of the result starts with {@code "- "}, {@code "+ "}, or two spaces for context. */
  public static List<String> diffLines(String oldPolicy, String newPolicy) {
    List<String> oldLines = oldPolicy.lines().toList();
    List<String> newLines = newPolicy.lines().toList();
    List<String> diff = new ArrayList<>();
    if (oldLines.equals(newLines)) {
      return oldPolicy.equals(newPolicy) ? List.of() : List.of("  (only line endings differ)");
    }
    if (oldLines.size() + newLines.size() > MAX_ELEMENTS) {
      addWithMarker(diff, "- ", oldLines);
      addWithMarker(diff, "+ ", newLines);
      return diff;
    }
    int next = 0;
    for (AbstractDelta<String> delta : deltas(oldLines, newLines)) {
      addWithMarker(diff, "  ", oldLines.subList(next, delta.getSource().getPosition()));
      addWithMarker(diff, "- ", delta.getSource().getLines());
      addWithMarker(diff, "+ ", delta.getTarget().getLines());
      next = delta.getSource().getPosition() + delta.getSource().size();
    }
    addWithMarker(diff, "  ", oldLines.subList(next, oldLines.size()));
    return withoutDistantLines(sortRemovalsFirst(diff));
  }

  /** Returns only the changed rules, or a line-by-line diff if a policy can't be split. */
  static List<String> diffRules(String oldPolicy, String newPolicy) {
    Optional<List<Rule>> oldRules = PolicyFormatter.splitIntoRules(oldPolicy);
    Optional<List<Rule>> newRules = PolicyFormatter.splitIntoRules(newPolicy);
    if (oldRules.isEmpty()
        || newRules.isEmpty()
        || oldRules.get().size() + newRules.get().size() > MAX_ELEMENTS) {
      return diffLines(oldPolicy, newPolicy);
    }
    List<String> removedRules = new ArrayList<>();
    List<String> addedRules = new ArrayList<>();
    for (AbstractDelta<String> delta :
        deltas(oneLineForms(oldRules.get()), oneLineForms(newRules.get()))) {
      removedRules.addAll(delta.getSource().getLines());
      addedRules.addAll(delta.getTarget().getLines());
    }
    List<String> ruleDiff = new ArrayList<>(RulePairs.pairedDiffLines(removedRules, addedRules));
    if (ruleDiff.isEmpty()) {
      return oldPolicy.equals(newPolicy) ? List.of() : List.of("  (only whitespace differs)");
    }
    if (isReformatted(oldRules.get(), newRules.get())) {
      ruleDiff.add("  (whitespace differs too)");
    }
    return ruleDiff;
  }

  private static List<AbstractDelta<String>> deltas(List<String> before, List<String> after) {
    return DiffUtils.diff(before, after, new MyersDiffWithLinearSpace<>()).getDeltas();
  }

  private static List<String> oneLineForms(List<Rule> rules) {
    return rules.stream().map(rule -> TerminalText.escapeLine(rule.oneLine())).toList();
  }

  /** Finds an unchanged rule with another layout, or a difference in the first indentation. */
  private static boolean isReformatted(List<Rule> oldRules, List<Rule> newRules) {
    Set<String> lines = oldRules.stream().map(Rule::oneLine).collect(Collectors.toSet());
    Set<Rule> oldRuleSet = Set.copyOf(oldRules);
    return newRules.stream()
            .anyMatch(rule -> lines.contains(rule.oneLine()) && !oldRuleSet.contains(rule))
        || Stream.of(oldRules, newRules)
                .flatMap(rules ->
                    rules.stream()
                        .flatMap(rule -> INDENT.matcher(rule.originalText()).results())
                        .limit(1))
                .map(MatchResult::group)
                .distinct()
                .count()
            > 1;
  }

  private static void addWithMarker(List<String> diff, String marker, List<String> lines) {
    lines.forEach(line -> diff.add(marker + TerminalText.escapeLine(line.replace("\t", "  "))));
  }

  /** Sorts each run of changed lines in place. */
  private static List<String> sortRemovalsFirst(List<String> lines) {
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
  private static List<String> withoutDistantLines(List<String> diff) {
    BitSet keptIndexes = new BitSet();
    int blockStart = 0;
    for (int i = 0; i < diff.size(); i++) {
      if (BLOCK_START.matcher(diff.get(i).substring(1)).lookingAt()) {
        blockStart = i;
      }
      if (!diff.get(i).startsWith(" ")) {
        keptIndexes.set(blockStart);
        keptIndexes.set(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1);
      }
    }
    return IntStream.range(0, diff.size())
        .filter(i -> keptIndexes.get(i) || i == 0 || keptIndexes.get(i - 1))
        .mapToObj(i -> keptIndexes.get(i) ? diff.get(i) : "  ...")
        .toList();
  }

  /**
   * Returns the colored diff of two policies. Long lines are split and indented, or the terminal
   * would continue them at the left margin, where they could be mistaken for lines of the plan.
   */
  public static List<Line> render(
      String indent, String oldPolicy, String newPolicy, Layout layout) {
    int maxColumns =
        layout.isPlain() ? Integer.MAX_VALUE : Math.max(layout.width() - indent.length() - 2, 2);
    List<Line> rendered = new ArrayList<>();
    for (String line : diffRules(oldPolicy, newPolicy)) {
      Colour colour =
          switch (line.charAt(0)) {
            case '+' -> Colour.GREEN;
            case '-' -> Colour.RED;
            default -> Colour.NONE;
          };
      for (String part : splitToWidth(line.substring(2), maxColumns)) {
        rendered.add(new Line((indent + line.substring(0, 2) + part).stripTrailing(), colour));
      }
    }
    return rendered;
  }

  private static List<String> splitToWidth(String text, int columns) {
    List<String> parts = new ArrayList<>();
    StringBuilder part = new StringBuilder();
    int usedColumns = 0;
    for (int character : text.codePoints().toArray()) {
      // Count a non-ASCII character as two columns, because a terminal may display it that wide.
      int width = character < 128 ? 1 : 2;
      if (usedColumns + width > columns) {
        parts.add(part.toString());
        part.setLength(0);
        usedColumns = 0;
      }
      part.appendCodePoint(character);
      usedColumns += width;
    }
    parts.add(part.toString());
    return parts;
  }
}
