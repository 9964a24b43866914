package vaultsnapshot.recovery.snapshot.products;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rules of all policies of one token. The server applies only the most specific path to a
 * request, so a {@code deny} for {@code sys/*} doesn't always deny, and a {@code read} can.
 */
public final class TokenRules {
  private final List<PathRule> rules;
  private final boolean openBao;

  public TokenRules(Collection<PolicyText> policies, boolean openBao) {
    this.rules = policies.stream().flatMap(policy -> PathRule.allIn(policy).stream()).toList();
    this.openBao = openBao;
  }

  /**
   * Returns whether a {@code deny} rule of this policy covers a request, and no more specific rule
   * of the token allows it.
   *
   * @param path the request's path, which has no trailing slash even for {@code list}
   */
  public boolean isDeniedBy(PolicyText policy, String capability, String path) {
    List<String> forms = formsOf(capability, path);
    return PathRule.allIn(policy).stream()
            .anyMatch(rule -> rule.body().denies() && forms.stream().anyMatch(rule::matches))
        && !allows(capability, path);
  }

  /**
   * Returns whether a rule of this policy decides a request, and the request then lacks its
   * capability or must meet conditions.
   *
   * @param sent the names of the parameters that the request may send
   */
  public boolean isRestrictedBy(
      PolicyText policy, String capability, String path, Set<String> sent) {
    Optional<String> deciding = decidingPath(capability, path);
    return PathRule.allIn(policy).stream()
        .filter(rule -> deciding.equals(Optional.of(rule.path())))
        .anyMatch(rule -> rule.body().hasConditionsFor(sent) || !allows(capability, path));
  }

  /** Returns whether the most specific rules for a request have its capability. */
  public boolean allows(String capability, String path) {
    List<PolicyText> bodies = decidingPath(capability, path).map(this::bodiesOf).orElse(List.of());
    return bodies.stream().noneMatch(PolicyText::denies)
        && bodies.stream().anyMatch(body -> body.grants(capability));
  }

  private Optional<String> decidingPath(String capability, String path) {
    List<String> forms = formsOf(capability, path);
    Optional<String> exact = forms.stream().filter(form -> !bodiesOf(form).isEmpty()).findFirst();
    // Among wildcards, Vault first looks for a rule that matches a LIST without its slash.
    return exact.or(() ->
        (openBao ? forms : forms.reversed())
            .stream().flatMap(form -> mostSpecific(form).stream()).findFirst());
  }

  private static List<String> formsOf(String capability, String path) {
    return capability.equals("list") ? List.of(path + "/", path) : List.of(path);
  }

  private Optional<String> mostSpecific(String request) {
    return rules.stream()
        .filter(rule -> rule.matches(request))
        .max(PathRule.PRIORITY)
        .map(PathRule::path);
  }

  private List<PolicyText> bodiesOf(String path) {
    return rules.stream().filter(rule -> rule.path().equals(path)).map(PathRule::body).toList();
  }
}
