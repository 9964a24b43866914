package vaultsnapshot.recovery.snapshot.products;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds policies that let a client list a path in only one of the products. Among the rules with
 * wildcards, Vault first looks for one that matches {@code a/b}, and OpenBao for one that matches
 * {@code a/b/}. So in Vault, {@code a/*} overrules {@code a/b/*} for this one request.
 */
public final class ListingRules {
  /** A path in HCL or JSON. JSON also quotes the names of the blocks in a rule. */
  private static final Pattern PATH =
      Pattern.compile("\"(?!\\w+_parameters\")([^\"\\n]*+)\"\\s*+[=:]?\\s*+\\[?\\s*+\\{");

  private static final Pattern LISTS = grants("list", "read|write|sudo");
  private static final Pattern DENIES = grants("deny", "deny");

  /** The check is quadratic in the number of rules, so a longer policy is flagged without it. */
  private static final int MAX_RULES = 1_000;

  private ListingRules() {}

  private record Rule(List<String> segments, boolean lists, boolean denies) {
    /** Returns whether the rule matches a listed path with its trailing slash, but not without. */
    boolean needsSlash() {
      return segments.size() > 1 && segments.getLast().matches("[*+]?");
    }

    /**
     * Returns whether the rule matches a listed path without its trailing slash, but not with it.
     */
    boolean refusesSlash() {
      return !segments.getLast().matches("|.*\\*");
    }

    /** Returns whether the rule matches one of the paths that these segments stand for. */
    boolean canMatch(List<String> path) {
      boolean isPrefix = segments.getLast().endsWith("*");
      if (isPrefix ? path.size() < segments.size() : path.size() != segments.size()) {
        return false;
      }
      for (int i = 0; i < segments.size(); i++) {
        String own = segments.get(i);
        String other = path.get(i);
        boolean same =
            own.endsWith("*")
                ? other.startsWith(own.substring(0, own.length() - 1))
                : other.equals(own);
        if (!same && !isAny(own) && !isAny(other)) {
          return false;
        }
      }
      return true;
    }

    private static boolean isAny(String segment) {
      return segment.equals("+") || segment.contains("{{");
    }
  }

  /**
   * Returns whether the policy may allow a LIST request in the given product that the other product
   * denies.
   */
  public static boolean allowMoreIn(boolean openBao, PolicyText policy) {
    List<Rule> rules = withWildcards(policy.rules());
    return rules.size() > MAX_RULES
        || rules.stream().anyMatch(rule -> allowsMoreIn(openBao, rule, rules));
  }

  private static boolean allowsMoreIn(boolean openBao, Rule rule, List<Rule> all) {
    List<String> path = rule.segments();
    List<String> withoutSlash = path.subList(0, path.size() - 1);
    List<String> withSlash = new ArrayList<>(path);
    withSlash.add("");
    return (rule.needsSlash() && competes(rule, openBao, withoutSlash, all))
        || (rule.refusesSlash() && competes(rule, !openBao, withSlash, all));
  }

  /**
   * @param wins true if the target product matches this rule first, false if the source product did
   * @param otherForm the listed path in the form that the other product matches first
   */
  private static boolean competes(Rule rule, boolean wins, List<String> otherForm, List<Rule> all) {
    // A token often gets its denials from one policy, and its permissions from another.
    return (!wins && rule.denies())
        || (rule.lists() == wins
            && all.stream().anyMatch(other -> other.lists() != wins && other.canMatch(otherForm)));
  }

  private static List<Rule> withWildcards(String text) {
    List<MatchResult> paths = PATH.matcher(text).results().toList();
    List<Rule> rules = new ArrayList<>();
    for (int i = 0; i < paths.size(); i++) {
      String path = paths.get(i).group(1).replaceFirst("^/", "");
      if (path.endsWith("*") || path.contains("+")) {
        int end = i + 1 < paths.size() ? paths.get(i + 1).start() : text.length();
        String body = text.substring(paths.get(i).end(), end);
        boolean denies = DENIES.matcher(body).find();
        rules.add(
            new Rule(List.of(path.split("/", -1)), !denies && LISTS.matcher(body).find(), denies));
      }
    }
    return rules;
  }

  /**
   * Matches a rule that grants a capability. Both products still accept the older form {@code
   * policy = "read"}.
   */
  private static Pattern grants(String capability, String olderValues) {
    return Pattern.compile(
        "capabilities\"?\\s*[=:]\\s*\\[[^\\]]*\"%s\"|policy\"?\\s*[=:]\\s*\"(%s)\""
            .formatted(capability, olderValues));
  }
}
