package vaultsnapshot.recovery.snapshot.items;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * The {@code token_*} settings of roles and users, which servers store in several equivalent ways.
 * OpenBao 2.7.4 normalizes the policies' names in each write, and drops the deprecated fields.
 */
public final class TokenSettings {
  public static final String POLICIES = "token_policies";

  /**
   * Maps the current names of settings to their deprecated names in storage. Auth methods store
   * both fields, and use the deprecated one if the current one is empty.
   */
  public static final Map<String, List<String>> DEPRECATED_NAMES =
      Map.ofEntries(
          Map.entry(POLICIES, List.of("policies", "Policies")),
          Map.entry("token_ttl", List.of("ttl", "TTL")),
          Map.entry("token_max_ttl", List.of("max_ttl", "MaxTTL")),
          Map.entry("token_explicit_max_ttl", List.of("explicit_max_ttl")),
          Map.entry("token_period", List.of("period", "Period")),
          Map.entry("token_num_uses", List.of("num_uses")),
          Map.entry("token_bound_cidrs", List.of("bound_cidrs", "BoundCIDRs")));

  private static final Map<String, String> REPLACEMENTS =
      DEPRECATED_NAMES.entrySet().stream()
          .flatMap(names -> names.getValue().stream().map(old -> Map.entry(old, names.getKey())))
          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));

  private TokenSettings() {}

  /** Returns the setting that replaces a stored field, if that is deprecated. */
  static Optional<String> replacementOf(String field) {
    return Optional.ofNullable(REPLACEMENTS.get(field));
  }

  /** Returns whether two values of {@link #POLICIES} give a token the same policies. */
  public static boolean areSamePolicies(Collection<String> one, Collection<String> other) {
    return normalize(one).equals(normalize(other));
  }

  /** In an OpenBao JWT role, a name can be a template, whose claims are case-sensitive. */
  private static Set<String> normalize(Collection<String> names) {
    return names.stream()
        .map(name -> name.contains("{{") ? name : new PolicyName(name).text())
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toSet());
  }
}
