package vaultsnapshot.recovery.snapshot.products;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The ACL of one token, made of all its policies. The server applies only the most specific path to
 * a request. So a more specific rule can override a {@code deny} for {@code sys/*}, or take away a
 * capability that a broader rule grants.
 */
public final class TokenAcl {
  private final List<PathRule> rules;
  private final boolean isOpenBao;

  public TokenAcl(Collection<PolicyText> policies, boolean isOpenBao) {
    this.rules = policies.stream().flatMap(policy -> PathRule.parseAll(policy).stream()).toList();
    this.isOpenBao = isOpenBao;
  }

  /**
   * Returns whether a {@code deny} rule of this policy covers a request, and no more specific rule
   * of the token allows it.
   *
   * @param path the request's path, which has no trailing slash even for {@code list}
   */
  public boolean isDeniedBy(PolicyText policy, String capability, String path) {
    List<String> variants = pathVariantsOf(capability, path);
    return PathRule.parseAll(policy).stream()
            .anyMatch(rule -> rule.body().hasDeny() && variants.stream().anyMatch(rule::matches))
        && !allows(capability, path);
  }

  /**
   * Returns whether the rule that decides a request is in this policy, and either the request is
   * denied or the rule sets conditions, such as on the parameters that the request may send.
   */
  public boolean isRestrictedBy(
      PolicyText policy, String capability, String path, Set<String> sentParameters) {
    Optional<String> decidingRulePath = decidingPath(capability, path);
    return PathRule.parseAll(policy).stream()
        .filter(rule -> decidingRulePath.equals(Optional.of(rule.path())))
        .anyMatch(
            rule -> rule.body().constrainsRequest(sentParameters) || !allows(capability, path));
  }

  public boolean allows(String capability, String path) {
    List<PolicyText> ruleBodies =
        decidingPath(capability, path).map(this::ruleBodiesAt).orElse(List.of());
    return ruleBodies.stream().noneMatch(PolicyText::hasDeny)
        && ruleBodies.stream().anyMatch(body -> body.hasCapability(capability));
  }

  private Optional<String> decidingPath(String capability, String path) {
    List<String> variants = pathVariantsOf(capability, path);
    Optional<String> exactPath =
        variants.stream().filter(variant -> !ruleBodiesAt(variant).isEmpty()).findFirst();
    // Among wildcards, Vault first looks for a rule that matches a LIST without its slash.
    return exactPath.or(() ->
        (isOpenBao ? variants : variants.reversed())
            .stream().flatMap(variant -> mostSpecificRulePath(variant).stream()).findFirst());
  }

  private static List<String> pathVariantsOf(String capability, String path) {
    return capability.equals("list") ? List.of(path + "/", path) : List.of(path);
  }

  private Optional<String> mostSpecificRulePath(String requestPath) {
    return rules.stream()
        .filter(rule -> rule.matches(requestPath))
        .max(PathRule.PRIORITY)
        .map(PathRule::path);
  }

  private List<PolicyText> ruleBodiesAt(String path) {
    return rules.stream().filter(rule -> rule.path().equals(path)).map(PathRule::body).toList();
  }
}
