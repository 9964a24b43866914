package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;

/**
 * The text of an ACL policy, or of the body of one {@link PathRule}, with checks for its
 * capabilities and for the features in which Vault and OpenBao differ. Each check searches the
 * whole text, so on a policy it tells whether any rule has the feature.
 *
 * @param rules the policy in HCL or JSON, with its comments removed
 */
public record PolicyText(String rules) {
  /** A regex for a quoted string. */
  static final String STRING = "\"(?:\\\\.|[^\"\\\\])*+\"";

  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile("(" + STRING + ")|#.*|//.*|(?s:/\\*.*?\\*/)");

  /**
   * Matches the policy capabilities and settings that only Vault knows. A server rejects all
   * requests of a token if it can't parse one of the token's policies.
   */
  private static final Pattern VAULT_ONLY_KEYWORDS =
      keywordPattern("subscribe|recover", "subscribe_event_types");

  private static final Pattern OPENBAO_ONLY_KEYWORDS =
      keywordPattern("scan", "pagination_limit|expiration|list_scan_response_keys_filter_path");

  /**
   * Matches the templated paths that every {@code default} policy has, which let a token read its
   * own entity.
   */
  private static final Pattern OWN_ENTITY =
      Pattern.compile("\"identity/entity/(id|name)/\\{\\{identity\\.entity\\.\\1}}\"");

  private static final Pattern IDENTITY_TEMPLATE = Pattern.compile("\\{\\{\\s*identity\\.");

  /** Matches the settings that ask more of a request, such as {@code min_wrapping_ttl = "1m"}. */
  private static final Pattern CONDITION =
      Pattern.compile("(?i)\\b((min|max)_wrapping_ttl|control_group|mfa_methods)\"?\\s*[=:{]");

  /** Doesn't match an empty list, which generated policies often have. */
  private static final Pattern REQUIRES_PARAMETERS =
      Pattern.compile("(?i)\\brequired_parameters\"?\\s*[=:{](?!\\s*\\[\\s*])");

  private static final Pattern DENIES = capability("deny", "deny");

  private static final Map<String, Pattern> GRANTS =
      Map.of(
          "read", capability("read", "read|write|sudo"),
          "list", capability("list", "read|write|sudo"),
          "update", capability("update", "write|sudo"),
          "delete", capability("delete", "write|sudo"));

  public PolicyText {
    rules = STRING_OR_COMMENT.matcher(rules).replaceAll("$1");
  }

  public static PolicyText of(JsonObject stored) {
    return new PolicyText(Json.text(stored, "Raw").orElse(""));
  }

  /** Returns whether any rule has the capability {@code deny}. */
  public boolean denies() {
    return DENIES.matcher(rules).find();
  }

  /**
   * Returns whether a rule with this body can refuse a request although it has the request's
   * capability.
   *
   * @param sent the names of the parameters that the request may send
   */
  boolean hasConditionsFor(Set<String> sent) {
    return !parameters().acceptAnyValuesOf(sent)
        || REQUIRES_PARAMETERS.matcher(rules).find()
        || CONDITION.matcher(rules).find();
  }

  /** Returns whether any rule has {@code read}, {@code list}, {@code update} or {@code delete}. */
  boolean grants(String capability) {
    return Objects.requireNonNull(GRANTS.get(capability)).matcher(rules).find();
  }

  /**
   * Returns a pattern that finds a capability in the body of a policy rule. The server ignores the
   * case of a setting's name, but not of its values.
   *
   * @param olderValues a regex for the values that imply the capability in the older syntax {@code
   *     policy = "read"}, which both products still accept
   */
  private static Pattern capability(String name, String olderValues) {
    return Pattern.compile(
        "(?i:capabilities)\"?\\s*[=:]\\s*\\[[^\\]]*\"%s\"|(?i:policy)\"?\\s*[=:]\\s*\"(%s)\""
            .formatted(name, olderValues));
  }

  /**
   * Returns a pattern that finds a capability in a list, such as {@code "scan"]}, or a setting that
   * is assigned, such as {@code expiration =}.
   */
  private static Pattern keywordPattern(String capabilities, String settings) {
    return Pattern.compile(
        "\"(%s)\"\\s*[,\\]]|\\b(%s)\"?\\s*[=:]".formatted(capabilities, settings));
  }

  /** Returns the capabilities and settings in this policy that OpenBao doesn't support. */
  public List<String> unknownToOpenBao() {
    return findKeywords(VAULT_ONLY_KEYWORDS);
  }

  /** Returns the capabilities and settings in this policy that Vault doesn't support. */
  public List<String> unknownToVault() {
    return findKeywords(OPENBAO_ONLY_KEYWORDS);
  }

  private List<String> findKeywords(Pattern keywords) {
    return keywords
        .matcher(parameters().rulesWithoutContent())
        .results()
        .map(keyword -> keyword.group().replaceAll("\\W", ""))
        .toList();
  }

  /** Returns whether there is a block with this name, such as {@code control_group}. */
  boolean hasBlock(String block) {
    Pattern opening = Pattern.compile(ParameterBlocks.openingRegex(block));
    return opening.matcher(parameters().rulesWithoutContent()).find();
  }

  boolean hasTemplate() {
    return IDENTITY_TEMPLATE.matcher(OWN_ENTITY.matcher(rules).replaceAll("")).find();
  }

  /**
   * Returns whether {@code denied_parameters} names specific values. If a client sends a list,
   * Vault checks each element against those values, while OpenBao compares only the whole list.
   */
  boolean listsDeniedValues() {
    return parameters().listsValuesIn(ParameterBlocks.DENIED);
  }

  boolean listsAllowedValues() {
    return parameters().listsValuesIn(ParameterBlocks.ALLOWED);
  }

  private ParameterBlocks parameters() {
    return new ParameterBlocks(rules);
  }
}
