package vaultsnapshot.recovery.snapshot.products;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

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
    /** For example, a rule for {@code a/*} or {@code a/+} matches {@code a/}, but not {@code a}. */
    boolean matchesOnlyWithSlash() {
      return segments.size() > 1 && Set.of("", "*", "+").contains(segments.getLast());
    }

    /** True unless the last segment is empty or ends in *. So {@code a/+} misses {@code a/b/}. */
    boolean matchesOnlyWithoutSlash() {
      return !segments.getLast().matches("|.*\\*");
    }

    /** In both the rule and the path, {@code +} or a template stands for any segment. */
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
        if (!isMatch && !isWildcard(ruleSegment) && !isWildcard(other)) {
          return false;
        }
      }
      return true;
    }

    private static boolean isWildcard(String segment) {
      return segment.equals("+") || segment.contains("{{");
    }
  }

  /** Returns whether the target product may allow a LIST request that the other one denies. */
  public static boolean mayAllowMoreIn(boolean targetIsOpenBao, PolicyText policy) {
    List<Rule> rules = wildcardRulesOf(policy);
    return rules.size() > MAX_RULES
        || rules.stream().anyMatch(rule -> ruleMayAllowMoreIn(targetIsOpenBao, rule, rules));
  }

  private static boolean ruleMayAllowMoreIn(boolean targetIsOpenBao, Rule rule, List<Rule> rules) {
    List<String> withoutSlash = rule.segments().subList(0, rule.segments().size() - 1);
    List<String> withSlash = new ArrayList<>(rule.segments());
    withSlash.add("");

    // OpenBao tries the path with its slash first, and Vault the path without it.
    boolean targetIsVault = !targetIsOpenBao;
    return (rule.matchesOnlyWithSlash()
            && mayWidenAccess(rule, targetIsOpenBao, withoutSlash, rules))
        || (rule.matchesOnlyWithoutSlash()
            && mayWidenAccess(rule, targetIsVault, withSlash, rules));
  }

  /**
   * Handles a rule that only one product applies to a LIST request. The other product chooses among
   * the rules that match {@code otherPath}, the same path with or without its trailing slash.
   */
  private static boolean mayWidenAccess(
      Rule rule, boolean targetAppliesRule, List<String> otherPath, List<Rule> rules) {
    Stream<Rule> alternatives = rules.stream().filter(other -> other.canMatch(otherPath));
    if (targetAppliesRule) {
      return rule.grantsList() && alternatives.anyMatch(other -> !other.grantsList());
    }
    // Always report a deny rule that only the source applies. The rule that then allows the request
    // in the target is often in another of the token's policies.
    return rule.isDeny() || (!rule.grantsList() && alternatives.anyMatch(Rule::grantsList));
  }

  private static List<Rule> wildcardRulesOf(PolicyText policy) {
    return PathRule.parseAll(policy).stream()
        .filter(rule -> rule.path().endsWith("*") || rule.path().contains("+"))
        .map(rule ->
            new Rule(
                List.of(rule.path().split("/", -1)),
                !rule.body().hasDeny() && rule.body().hasCapability("list"),
                rule.body().hasDeny()))
        .toList();
  }
}
