package vaultsnapshot.recovery.snapshot.products;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds ACL policies that allow a LIST request in Vault but not in OpenBao, or the reverse.
 *
 * <p>For a LIST of {@code a/b/}, both products choose among the policy's rules with wildcards.
 * Vault first looks for a rule that matches {@code a/b}, and OpenBao for a rule that matches {@code
 * a/b/}. So in Vault, a rule for {@code a/*} overrules a rule for {@code a/b/*} for this request.
 */
public final class ListPermissionCheck {
  /** The check takes quadratic time, so a policy with more wildcard rules is assumed to differ. */
  private static final int MAX_RULES = 1_000;

  private ListPermissionCheck() {}

  private record Rule(List<String> segments, boolean grantsList, boolean isDeny) {
    /** Returns whether the rule matches the path of a LIST request only with its trailing slash. */
    boolean matchesOnlyWithSlash() {
      return segments.size() > 1 && segments.getLast().matches("[*+]?");
    }

    /**
     * Returns whether the rule matches the path of a LIST request only without its trailing slash.
     */
    boolean matchesOnlyWithoutSlash() {
      return !segments.getLast().matches("|.*\\*");
    }

    /**
     * Returns whether this rule can match a path with these segments. In both the rule and the
     * path, {@code +} or a template stands for any segment.
     */
    boolean canMatch(List<String> path) {
      boolean isPrefix = segments.getLast().endsWith("*");
      if (isPrefix ? path.size() < segments.size() : path.size() != segments.size()) {
        return false;
      }
      for (int i = 0; i < segments.size(); i++) {
        String ruleSegment = segments.get(i);
        String other = path.get(i);
        boolean isMatch =
            ruleSegment.endsWith("*")
                ? other.startsWith(ruleSegment.substring(0, ruleSegment.length() - 1))
                : other.equals(ruleSegment);
        if (!isMatch && !matchesAnySegment(ruleSegment) && !matchesAnySegment(other)) {
          return false;
        }
      }
      return true;
    }

    private static boolean matchesAnySegment(String segment) {
      return segment.equals("+") || segment.contains("{{");
    }
  }

  /**
   * Returns whether the policy may allow a LIST request in one product that the other product
   * denies.
   *
   * @param targetIsOpenBao true to look for requests that only OpenBao allows, false for only Vault
   */
  public static boolean mayAllowMoreIn(boolean targetIsOpenBao, PolicyText policy) {
    List<Rule> rules = wildcardRulesOf(policy);
    return rules.size() > MAX_RULES
        || rules.stream().anyMatch(rule -> ruleMayAllowMoreIn(targetIsOpenBao, rule, rules));
  }

  private static boolean ruleMayAllowMoreIn(
      boolean targetIsOpenBao, Rule rule, List<Rule> allRules) {
    List<String> path = rule.segments();
    List<String> pathWithoutSlash = path.subList(0, path.size() - 1);
    List<String> pathWithSlash = new ArrayList<>(path);
    pathWithSlash.add("");
    return (rule.matchesOnlyWithSlash()
            && mayWidenAccess(rule, targetIsOpenBao, pathWithoutSlash, allRules))
        || (rule.matchesOnlyWithoutSlash()
            && mayWidenAccess(rule, !targetIsOpenBao, pathWithSlash, allRules));
  }

  /**
   * Returns whether the target product may allow a LIST request that the source product denies,
   * because only one of them applies this rule to the request.
   *
   * @param appliesInTarget true if the target product matches this rule first, false if the source
   *     product does
   * @param unmatchedPath the segments of the request's path in the form, with or without the
   *     trailing slash, that this rule doesn't match
   */
  private static boolean mayWidenAccess(
      Rule rule, boolean appliesInTarget, List<String> unmatchedPath, List<Rule> allRules) {
    // If only the source product applies a deny rule, always report the policy. The rule that then
    // allows the request in the target is often in another of the token's policies.
    return (!appliesInTarget && rule.isDeny())
        || (rule.grantsList() == appliesInTarget
            && allRules.stream()
                .anyMatch(other ->
                    other.grantsList() != appliesInTarget && other.canMatch(unmatchedPath)));
  }

  private static List<Rule> wildcardRulesOf(PolicyText policy) {
    return PathRule.allIn(policy).stream()
        .filter(rule -> rule.path().endsWith("*") || rule.path().contains("+"))
        .map(rule ->
            new Rule(
                List.of(rule.path().split("/", -1)),
                !rule.body().hasDeny() && rule.body().grants("list"),
                rule.body().hasDeny()))
        .toList();
  }
}
