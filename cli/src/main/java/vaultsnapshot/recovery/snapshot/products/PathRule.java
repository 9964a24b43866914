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
 */
record PathRule(String path, PolicyText body) {
  /**
   * Matches the quoted path that begins a rule, in HCL or JSON. It excludes blocks such as {@code
   * allowed_parameters}, whose names are quoted too in JSON, and values that start with a template.
   */
  private static final Pattern PATH =
      Pattern.compile(
          "\"(?!(?i:\\w+_parameters|control_group)\")([^\"\\n]*+)\"\\s*+[=:]?\\s*+\\[?\\s*+\\{(?!\\{)");

  /** The order in which the server ranks the rules with wildcards that match one request. */
  static final Comparator<PathRule> PRIORITY =
      Comparator.comparingInt(PathRule::firstWildcard)
          .thenComparing(rule -> !rule.isPrefix())
          .thenComparingInt(rule -> -Collections.frequency(rule.segments(), "+"))
          .thenComparingInt(rule -> rule.path().length())
          .thenComparing(PathRule::path);

  static List<PathRule> allIn(PolicyText policy) {
    String text = policy.rules();
    List<MatchResult> paths = PATH.matcher(text).results().toList();
    List<PathRule> rules = new ArrayList<>();
    for (int i = 0; i < paths.size(); i++) {
      int end = i + 1 < paths.size() ? paths.get(i + 1).start() : text.length();
      rules.add(
          new PathRule(
              paths.get(i).group(1).replaceFirst("^/", ""),
              new PolicyText(text.substring(paths.get(i).end(), end))));
    }
    return rules;
  }

  boolean matches(String request) {
    String pattern =
        segments().stream()
            .map(segment -> segment.equals("+") ? "[^/]*" : Pattern.quote(segment))
            .collect(Collectors.joining("/"));
    return request.matches(isPrefix() ? pattern + ".*" : pattern);
  }

  private boolean isPrefix() {
    return path.endsWith("*");
  }

  private List<String> segments() {
    return List.of(path.substring(0, path.length() - (isPrefix() ? 1 : 0)).split("/", -1));
  }

  private int firstWildcard() {
    return path.contains("+") ? path.indexOf('+') : path.length() - 1;
  }
}
