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
   * If a list has more unchanged values, only their count is shown. Vault has fewer capabilities
   * than this, so those are always listed.
   */
  private static final int MAX_UNCHANGED_VALUES = 10;

  private static final String STRING_REGEX = "\"(?:\\\\.|[^\"\\\\])*+\"";
  private static final String UNQUOTED_VALUE_REGEX = "[\\w.+-]++";
  private static final String VALUE_REGEX = STRING_REGEX + "|" + UNQUOTED_VALUE_REGEX;
  private static final String LIST_REGEX = "\\[(?<contents>(?:" + VALUE_REGEX + "|[, ])*+)]";
  private static final Pattern VALUE = Pattern.compile(VALUE_REGEX);

  /** Captures a list's contents. Strings match too, so that their brackets don't start a list. */
  private static final Pattern LIST_OR_STRING = Pattern.compile(STRING_REGEX + "|" + LIST_REGEX);

  private RulePairs() {}

  /** Lists each removed rule, followed by the added rule for the same path if there is one. */
  static List<String> pairedDiffLines(List<String> removedRules, List<String> addedRules) {
    Map<String, Deque<Integer>> addedIndexesByPath = indexesByPath(addedRules);
    List<String> lines = new ArrayList<>();
    BitSet pairedIndexes = new BitSet();
    for (String oldRule : removedRules) {
      Optional<Integer> partnerIndex =
          PolicyFormatter.ruleHeader(oldRule).map(addedIndexesByPath::get).map(Deque::poll);
      if (partnerIndex.isPresent()) {
        pairedIndexes.set(partnerIndex.get());
        String newRule = addedRules.get(partnerIndex.get());
        lines.add("- " + shortenLongLists(oldRule, newRule));
        lines.add("+ " + shortenLongLists(newRule, oldRule));
      } else {
        lines.add("- " + oldRule);
      }
    }
    for (int i = 0; i < addedRules.size(); i++) {
      if (!pairedIndexes.get(i)) {
        lines.add("+ " + addedRules.get(i));
      }
    }
    return lines;
  }

  private static Map<String, Deque<Integer>> indexesByPath(List<String> rules) {
    Map<String, Deque<Integer>> indexes = new HashMap<>();
    for (int i = 0; i < rules.size(); i++) {
      Optional<String> path = PolicyFormatter.ruleHeader(rules.get(i));
      if (path.isPresent()) {
        indexes.computeIfAbsent(path.get(), _ -> new ArrayDeque<>()).add(i);
      }
    }
    return indexes;
  }

  private static String shortenLongLists(String rule, String otherRule) {
    // Show the rule in full if more than its lists has changed. The same values can then have a new
    // meaning, such as denied instead of allowed parameters.
    if (!withEmptyLists(rule).equals(withEmptyLists(otherRule))) {
      return rule;
    }
    Iterator<MatchResult> counterparts = LIST_OR_STRING.matcher(otherRule).results().iterator();
    return LIST_OR_STRING
        .matcher(rule)
        .replaceAll(
            match -> Matcher.quoteReplacement(withoutUnchangedValues(match, counterparts.next())));
  }

  private static String withEmptyLists(String rule) {
    return LIST_OR_STRING.matcher(rule).replaceAll(match -> isList(match) ? "[]" : "$0");
  }

  private static boolean isList(MatchResult listOrString) {
    return listOrString.group("contents") != null;
  }

  private static String withoutUnchangedValues(MatchResult list, MatchResult counterpart) {
    List<String> values = valuesOf(list);
    Set<String> otherValues = Set.copyOf(valuesOf(counterpart));
    long unchangedCount = values.stream().distinct().filter(otherValues::contains).count();
    if (unchangedCount <= MAX_UNCHANGED_VALUES) {
      return list.group();
    }
    List<String> shownValues = new ArrayList<>(values);
    shownValues.removeIf(otherValues::contains);
    shownValues.add("(%d unchanged)".formatted(values.size() - shownValues.size()));
    return "[" + String.join(", ", shownValues) + "]";
  }

  private static List<String> valuesOf(MatchResult list) {
    return VALUE
        .matcher(Objects.requireNonNullElse(list.group("contents"), ""))
        .results()
        .map(MatchResult::group)
        .toList();
  }
}
