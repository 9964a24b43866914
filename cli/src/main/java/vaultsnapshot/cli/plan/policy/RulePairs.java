package vaultsnapshot.cli.plan.policy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Puts the old and the new version of each policy rule next to each other, so that even the first
 * lines of a long diff show what changes.
 */
final class RulePairs {
  /**
   * The most unchanged values that a list in a changed rule shows. If there are more, all of them
   * are replaced with their count. The limit exceeds the number of Vault's capabilities, so a list
   * of capabilities is always shown in full.
   */
  private static final int MAX_VALUES = 10;

  private static final String STRING = "\"(?:\\\\.|[^\"\\\\])*+\"";
  private static final Pattern VALUE = Pattern.compile(STRING + "|[\\w.+-]++");

  /**
   * Matches a bracketed list in a policy rule, and captures its contents. It also matches quoted
   * strings, so that brackets inside a string aren't mistaken for a list.
   */
  private static final Pattern LIST =
      Pattern.compile(STRING + "|\\[((?:" + STRING + "|[\\w.+, -])*+)]");

  private RulePairs() {}

  /**
   * Returns diff lines for removed and added rules, as formatted by {@link PolicyFormatter}. Each
   * removed rule ({@code "- "}) is followed by the added rule ({@code "+ "}) for the same path, if
   * there is one.
   */
  static List<String> of(List<String> removed, List<String> added) {
    Map<String, Deque<Integer>> addedByPath = new HashMap<>();
    for (int i = 0; i < added.size(); i++) {
      Optional<String> path = PolicyFormatter.pathOf(added.get(i));
      if (path.isPresent()) {
        addedByPath.computeIfAbsent(path.get(), _ -> new ArrayDeque<>()).add(i);
      }
    }
    List<String> lines = new ArrayList<>();
    BitSet paired = new BitSet();
    for (String old : removed) {
      Optional<Integer> partner =
          PolicyFormatter.pathOf(old).map(addedByPath::get).map(Deque::poll);
      if (partner.isPresent()) {
        paired.set(partner.get());
        String wanted = added.get(partner.get());
        lines.add("- " + withoutCommonValues(old, wanted));
        lines.add("+ " + withoutCommonValues(wanted, old));
      } else {
        lines.add("- " + old);
      }
    }
    for (int i = paired.nextClearBit(0); i < added.size(); i = paired.nextClearBit(i + 1)) {
      lines.add("+ " + added.get(i));
    }
    return lines;
  }

  private static String withoutCommonValues(String rule, String other) {
    // Show the rule in full if more than its lists has changed. The same values can then have a new
    // meaning, such as denied instead of allowed parameters.
    if (!withEmptyLists(rule).equals(withEmptyLists(other))) {
      return rule;
    }
    Iterator<MatchResult> counterparts = LIST.matcher(other).results().iterator();
    return LIST.matcher(rule)
        .replaceAll(found -> Matcher.quoteReplacement(shorten(found, counterparts.next())));
  }

  private static String withEmptyLists(String rule) {
    return LIST.matcher(rule).replaceAll(found -> found.group(1) == null ? "$0" : "[]");
  }

  private static String shorten(MatchResult list, MatchResult counterpart) {
    List<String> values = valuesOf(list);
    Set<String> others = Set.copyOf(valuesOf(counterpart));
    if (values.stream().distinct().filter(others::contains).count() <= MAX_VALUES) {
      return list.group();
    }
    List<String> shown = new ArrayList<>(values);
    shown.removeIf(others::contains);
    shown.add("(%d unchanged)".formatted(values.size() - shown.size()));
    return "[" + String.join(", ", shown) + "]";
  }

  private static List<String> valuesOf(MatchResult list) {
    return VALUE
        .matcher(Objects.requireNonNullElse(list.group(1), ""))
        .results()
        .map(MatchResult::group)
        .toList();
  }
}
