package vaultsnapshot.recovery.snapshot.products;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One {@code path} block of an ACL policy.
 *
 * @param path the path, in which a {@code +} segment and a final {@code *} are wildcards. A
 *     template isn't expanded
 * @param body the text up to the next quoted path, including the closing brace and what follows
 */
record PathRule(String path, PolicyText body) {
  /**
   * Matches the quoted path that begins a rule, in HCL or JSON. It excludes blocks such as {@code
   * allowed_parameters}, whose names are quoted too in JSON, and values that start with a template.
   */
  private static final Pattern QUOTED_PATH =
      Pattern.compile(
          "\"(?!(?i:\\w+_parameters|control_group)\")([^\"\\n]*+)\"\\s*+[=:]?\\s*+\\[?\\s*+\\{(?!\\{)");

  /** Ranks the wildcard rules that match one request, as the server does. The greatest wins. */
  static final Comparator<PathRule> PRIORITY =
      Comparator.comparingInt(PathRule::firstWildcardIndex)
          .thenComparing(rule -> !rule.isPrefix())
          .thenComparingInt(rule -> -Collections.frequency(rule.segments(), "+"))
          .thenComparingInt(rule -> rule.path().length())
          .thenComparing(PathRule::path);

  static List<PathRule> parseAll(PolicyText policy) {
    String text = policy.text();
    List<MatchResult> pathMatches = QUOTED_PATH.matcher(text).results().toList();
    List<PathRule> rules = new ArrayList<>();
    for (int i = 0; i < pathMatches.size(); i++) {
      int end = i + 1 < pathMatches.size() ? pathMatches.get(i + 1).start() : text.length();
      rules.add(
          new PathRule(
              pathMatches.get(i).group(1).replaceFirst("^/", ""),
              new PolicyText(text.substring(pathMatches.get(i).end(), end))));
    }
    return rules;
  }

  boolean matches(String requestPath) {
    String pattern =
        segments().stream()
            .map(segment -> segment.equals("+") ? "[^/]*" : Pattern.quote(segment))
            .collect(Collectors.joining("/"));
    return requestPath.matches(isPrefix() ? pattern + ".*" : pattern);
  }

  private boolean isPrefix() {
    return path.endsWith("*");
  }

  private List<String> segments() {
    return List.of(path.substring(0, path.length() - (isPrefix() ? 1 : 0)).split("/", -1));
  }

  private int firstWildcardIndex() {
    return path.contains("+") ? path.indexOf('+') : path.length() - 1;
  }
}
