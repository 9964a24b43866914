package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;

/**
 * The text of an ACL policy, or of the body of one {@link PathRule}, with checks for its
 * capabilities and for the features in which Vault and OpenBao differ. Each check searches the
 * whole text, so on a policy it tells whether any rule has the feature.
 *
 * @param text the policy in HCL or JSON, with its comments removed
 */
public record PolicyText(String text) {
  static final String QUOTED_STRING_REGEX = "\"(?:\\\\.|[^\"\\\\])*+\"";

  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile("(" + QUOTED_STRING_REGEX + ")|#.*|//.*|(?s:/\\*.*?\\*/)");

  /**
   * Matches the policy capabilities and settings that only Vault knows. A server rejects all
   * requests of a token if it can't parse one of the token's policies.
   */
  private static final Pattern VAULT_ONLY_KEYWORDS =
      keywordPattern("subscribe|recover", "subscribe_event_types");

  private static final Pattern OPENBAO_ONLY_KEYWORDS =
      keywordPattern("scan", "pagination_limit|expiration|list_scan_response_keys_filter_path");

  /** Matches the {@code default} policy's templated paths, where a token reads its own entity. */
  private static final Pattern DEFAULT_ENTITY_PATH =
      Pattern.compile("\"identity/entity/(id|name)/\\{\\{identity\\.entity\\.\\1}}\"");

  private static final Pattern IDENTITY_TEMPLATE = Pattern.compile("\\{\\{\\s*identity\\.");

  /** Matches the settings that ask more of a request, such as {@code min_wrapping_ttl = "1m"}. */
  private static final Pattern CONDITION_SETTING =
      Pattern.compile("(?i)\\b((min|max)_wrapping_ttl|control_group|mfa_methods)\"?\\s*[=:{]");

  /** Doesn't match an empty list, which generated policies often have. */
  private static final Pattern REQUIRED_PARAMETERS_PATTERN =
      Pattern.compile("(?i)\\brequired_parameters\"?\\s*[=:{](?!\\s*\\[\\s*])");

  private static final Pattern CAPABILITY_SETTING =
      Pattern.compile("(?i)\\b(capabilities\"?\\s*[=:]\\s*\\[|policy\"?\\s*[=:]\\s*\")");

  private static final Pattern DENY_PATTERN = capabilityPattern("deny", "deny");

  private static final Pattern GRANT_PATTERN =
      capabilityPattern("(?!deny\")[a-z]+", "read|write|sudo");
  private static final Map<String, Pattern> CAPABILITY_PATTERNS =
      Map.of(
          "read", capabilityPattern("read", "read|write|sudo"),
          "list", capabilityPattern("list", "read|write|sudo"),
          "update", capabilityPattern("update", "write|sudo"),
          "delete", capabilityPattern("delete", "write|sudo"));

  public PolicyText {
    text = STRING_OR_COMMENT.matcher(text).replaceAll("$1");
  }

  public static PolicyText of(JsonObject storedPolicy) {
    return new PolicyText(Json.text(storedPolicy, "Raw").orElse(""));
  }

  public boolean hasDeny() {
    return DENY_PATTERN.matcher(text).find();
  }

  public boolean onlyDenies() {
    return hasDeny() && !GRANT_PATTERN.matcher(text).find();
  }

  /** Returns the paths of the deny rules, or {@code *} if the rules can't be told apart. */
  public List<String> deniedPaths() {
    return pathsOfRules(PolicyText::hasDeny);
  }

  /**
   * Returns the paths of the other rules, or {@code *} if the rules can't be told apart. A rule
   * that shows no capabilities counts, because they may follow a nested block.
   */
  public List<String> grantedPaths() {
    return pathsOfRules(body -> !body.onlyDenies());
  }

  /**
   * Returns the granted paths with such a template, or {@code *} if the text has one but its rules
   * can't be told apart.
   */
  public List<String> grantedPathsWith(String templatePrefix) {
    return text.contains(templatePrefix)
        ? grantedPaths().stream()
            .filter(path -> path.contains(templatePrefix) || path.equals("*"))
            .toList()
        : List.of();
  }

  private List<String> pathsOfRules(Predicate<PolicyText> hasBody) {
    List<PathRule> rules = PathRule.parseAll(this);
    // A surplus setting belongs to a rule that wasn't found, such as one with an unquoted path.
    long rulesWithSetting =
        rules.stream()
            .filter(rule -> CAPABILITY_SETTING.matcher(rule.body().text()).find())
            .count();
    if (CAPABILITY_SETTING.matcher(text).results().count() > rulesWithSetting) {
      return hasBody.test(this) ? List.of("*") : List.of();
    }
    return rules.stream().filter(rule -> hasBody.test(rule.body())).map(PathRule::path).toList();
  }

  /** Returns whether the rule can refuse a request despite granting its capability. */
  boolean constrainsRequest(Set<String> sentParameters) {
    return !parameterBlocks().allowsAnyValuesFor(sentParameters)
        || REQUIRED_PARAMETERS_PATTERN.matcher(text).find()
        || CONDITION_SETTING.matcher(text).find();
  }

  /** Supports only {@code read}, {@code list}, {@code update} and {@code delete}. */
  boolean hasCapability(String capability) {
    return Objects.requireNonNull(CAPABILITY_PATTERNS.get(capability)).matcher(text).find();
  }

  /**
   * Returns a pattern that finds a capability in the body of a policy rule. The server ignores the
   * case of a setting's name, but not of its values.
   *
   * @param legacyValuesRegex a regex for the values that imply the capability in the older syntax
   *     {@code policy = "read"}, which both products still accept
   */
  private static Pattern capabilityPattern(String name, String legacyValuesRegex) {
    return Pattern.compile(
        "(?i:capabilities)\"?\\s*[=:]\\s*\\[[^\\]]*\"%s\"|(?i:policy)\"?\\s*[=:]\\s*\"(%s)\""
            .formatted(name, legacyValuesRegex));
  }

  /** Matches a listed capability ({@code "scan"]}) or a setting ({@code expiration =}). */
  private static Pattern keywordPattern(String capabilities, String settings) {
    return Pattern.compile(
        "\"(%s)\"\\s*[,\\]]|\\b(%s)\"?\\s*[=:]".formatted(capabilities, settings));
  }

  public List<String> keywordsUnknownToOpenBao() {
    return findKeywords(VAULT_ONLY_KEYWORDS);
  }

  public List<String> keywordsUnknownToVault() {
    return findKeywords(OPENBAO_ONLY_KEYWORDS);
  }

  private List<String> findKeywords(Pattern keywords) {
    return keywords
        .matcher(parameterBlocks().textWithoutParameters())
        .results()
        .map(keyword -> keyword.group().replaceAll("\\W", ""))
        .toList();
  }

  boolean hasBlock(String block) {
    Pattern opening = Pattern.compile(ParameterBlocks.openingRegex(block));
    return opening.matcher(parameterBlocks().textWithoutParameters()).find();
  }

  /** Finds identity templates, other than those that every {@code default} policy has. */
  boolean hasCustomTemplate() {
    return IDENTITY_TEMPLATE.matcher(DEFAULT_ENTITY_PATH.matcher(text).replaceAll("")).find();
  }

  /** If a client sends a list, Vault checks each element, but OpenBao only the whole list. */
  boolean hasDeniedValueList() {
    return parameterBlocks().hasValueListIn(ParameterBlocks.DENIED_PARAMETERS);
  }

  boolean hasAllowedValueList() {
    return parameterBlocks().hasValueListIn(ParameterBlocks.ALLOWED_PARAMETERS);
  }

  private ParameterBlocks parameterBlocks() {
    return new ParameterBlocks(text);
  }
}
