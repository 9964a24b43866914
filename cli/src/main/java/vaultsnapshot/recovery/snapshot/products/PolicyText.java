package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;

/**
 * The text of an ACL policy, with checks for its capabilities and for the features in which Vault
 * and OpenBao differ.
 *
 * @param rules the policy in HCL or JSON, with its comments removed
 */
public record PolicyText(String rules) {
  private static final String STRING = "\"(?:\\\\.|[^\"\\\\])*+\"";
  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile("(" + STRING + ")|#.*|//.*|(?s:/\\*.*?\\*/)");

  /**
   * Matches the policy capabilities and settings that only Vault knows. A server rejects all
   * requests of a token if it can't parse one of the token's policies.
   */
  private static final Pattern VAULTS_WORDS =
      keywordPattern("subscribe|recover", "subscribe_event_types");

  private static final Pattern OPENBAOS_WORDS =
      keywordPattern("scan", "pagination_limit|expiration|list_scan_response_keys_filter_path");

  /**
   * Matches the templated paths that every {@code default} policy has, which let a token read its
   * own entity.
   */
  private static final Pattern OWN_ENTITY =
      Pattern.compile("\"identity/entity/(id|name)/\\{\\{identity\\.entity\\.\\1}}\"");

  private static final Pattern IDENTITY_TEMPLATE = Pattern.compile("\\{\\{\\s*identity\\.");

  private static final Pattern TOKEN = Pattern.compile(STRING + "|[\\w-]++|\\s++|(?s:.)");
  private static final Pattern PARAMETERS =
      Pattern.compile("\"?(allowed|denied|required)_parameters\"?");

  private static final Pattern CONDITION =
      Pattern.compile("(?i)\\b((min|max)_wrapping_ttl|control_group|mfa_methods)\"?\\s*[=:{]");

  /** Doesn't match an empty list, which generated policies often have. */
  private static final Pattern REQUIRES_PARAMETERS =
      Pattern.compile("(?i)\\brequired_parameters\"?\\s*[=:{](?!\\s*\\[\\s*])");

  /** Matches a whole word or string, and the sign after it if it is a parameter's name. */
  private static final Pattern WORD = Pattern.compile("(" + STRING + "|[\\w-]++)\\s*([=:])?");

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
   * Returns whether this rule can refuse a request although it has the request's capability.
   *
   * @param sent the names of the parameters that the request may send
   */
  boolean hasConditionsFor(Set<String> sent) {
    Optional<Set<String>> denied = parametersIn("denied_parameters");
    Optional<Set<String>> allowed = parametersIn("allowed_parameters");
    boolean deniesNone =
        denied
            .filter(names -> !names.contains("*") && Collections.disjoint(names, sent))
            .isPresent();
    boolean allowsAll =
        allowed
            .filter(names ->
                names.isEmpty() || (names.contains("*") && Collections.disjoint(names, sent)))
            .isPresent();
    boolean allowsParameters = sent.isEmpty() || (deniesNone && allowsAll);
    return !allowsParameters
        || REQUIRES_PARAMETERS.matcher(rules).find()
        || CONDITION.matcher(rules).find();
  }

  /**
   * Returns the parameters' names in a block, or empty unless it is one flat object. The server
   * ignores the case of both the block's and the parameters' names.
   */
  private Optional<Set<String>> parametersIn(String block) {
    Matcher blocks =
        Pattern.compile(
                blockOpeningRegex(block) + "((?:" + STRING + "|[^{}\"])*+)(}(?!\\s*,\\s*\\{))?")
            .matcher(rules.toLowerCase(Locale.ROOT));
    Set<String> names = new HashSet<>();
    while (blocks.find()) {
      boolean isClosed = blocks.group(2) != null;
      if (!isClosed) {
        return Optional.empty();
      }
      WORD.matcher(blocks.group(1))
          .results()
          .filter(word -> word.group(2) != null)
          .forEach(word -> names.add(word.group(1).replace("\"", "")));
    }
    return Optional.of(names);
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

  private static Pattern keywordPattern(String capabilities, String settings) {
    return Pattern.compile(
        "\"(%s)\"\\s*[,\\]]|\\b(%s)\"?\\s*[=:]".formatted(capabilities, settings));
  }

  /**
   * Returns the capabilities and settings in this policy that the given product doesn't support.
   *
   * @param openBao true for OpenBao, false for Vault
   */
  public List<String> unknownTo(boolean openBao) {
    return (openBao ? VAULTS_WORDS : OPENBAOS_WORDS)
        .matcher(withoutParameters())
        .results()
        .map(word -> word.group().replaceAll("\\W", ""))
        .toList();
  }

  /**
   * Returns the rules without the content of {@code denied_parameters} and its siblings, which
   * names a request's fields and values rather than settings and capabilities.
   */
  private String withoutParameters() {
    StringBuilder kept = new StringBuilder();
    String previous = "";
    boolean followsName = false;
    int depth = 0;
    for (String token : TOKEN.matcher(rules).results().map(MatchResult::group).toList()) {
      if ("[{".contains(token) && (followsName || depth > 0)) {
        depth++;
        followsName = false;
      } else if (depth > 0) {
        depth -= "]}".contains(token) ? 1 : 0;
      } else {
        kept.append(token);
        if (!token.isBlank() && !"=:".contains(token)) {
          followsName = PARAMETERS.matcher(token).matches() && !previous.equals("path");
          previous = token;
        }
      }
    }
    return kept.toString();
  }

  boolean hasBlock(String block) {
    return Pattern.compile(blockOpeningRegex(block)).matcher(withoutParameters()).find();
  }

  boolean hasTemplate() {
    return IDENTITY_TEMPLATE.matcher(OWN_ENTITY.matcher(rules).replaceAll("")).find();
  }

  /**
   * Returns whether {@code denied_parameters} names specific values. If a client sends a list,
   * Vault checks each element against those values, while OpenBao compares only the whole list.
   */
  boolean listsDeniedValues() {
    return listsValues("denied_parameters");
  }

  boolean listsAllowedValues() {
    return listsValues("allowed_parameters");
  }

  /**
   * Returns whether a block such as {@code allowed_parameters} has a parameter with a non-empty
   * list of values. An empty list means all values, in both products.
   */
  private boolean listsValues(String block) {
    return Pattern.compile(blockOpeningRegex(block) + "(?:" + STRING + "|[^}\"\\[]|\\[\\s*])*+\\[")
        .matcher(rules)
        .find();
  }

  private static String blockOpeningRegex(String block) {
    return "(?<![\\w/-])(?<!path \")" + block + "\"?\\s*[=:]?\\s*\\[?\\s*\\{";
  }
}
