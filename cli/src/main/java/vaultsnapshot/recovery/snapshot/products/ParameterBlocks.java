package vaultsnapshot.recovery.snapshot.products;

import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the blocks with which an ACL policy restricts a request's parameters, in HCL or JSON. For
 * example: <code>allowed_parameters = { "ttl" = ["1h"], "*" = [] }</code>.
 *
 * @param rules a policy or the body of one of its rules, without comments
 */
record ParameterBlocks(String rules) {
  static final String ALLOWED = "allowed_parameters";
  static final String DENIED = "denied_parameters";

  private static final String STRING = PolicyText.STRING;
  private static final String WORD = "[\\w-]++";

  /** Matches a string, a word, whitespace, or any other single character. */
  private static final Pattern TOKEN = Pattern.compile(STRING + "|" + WORD + "|\\s++|(?s:.)");

  private static final Set<String> OPENING_BRACKETS = Set.of("[", "{");
  private static final Set<String> CLOSING_BRACKETS = Set.of("]", "}");
  private static final Set<String> ASSIGNMENT_SIGNS = Set.of("=", ":");

  private static final Pattern BLOCK_NAME =
      Pattern.compile("\"?(allowed|denied|required)_parameters\"?");

  /** Matches a whole word or string, and the sign after it if it is a parameter's name. */
  private static final Pattern NAME_OR_VALUE =
      Pattern.compile("(?<text>" + STRING + "|" + WORD + ")\\s*(?<sign>[=:])?");

  /**
   * Returns whether the blocks accept these parameters, whatever their values. A block that can't
   * be read counts as a restriction.
   */
  boolean acceptAnyValuesOf(Set<String> sent) {
    if (sent.isEmpty()) {
      return true;
    }
    Optional<Set<String>> denied = namesIn(DENIED);
    Optional<Set<String>> allowed = namesIn(ALLOWED);
    if (denied.isEmpty() || allowed.isEmpty()) {
      return false;
    }
    return deniesNone(denied.get(), sent) && allowsAll(allowed.get(), sent);
  }

  private static boolean deniesNone(Set<String> denied, Set<String> sent) {
    return !denied.contains("*") && Collections.disjoint(denied, sent);
  }

  /** A parameter that is listed by name may be limited to some values, even beside {@code *}. */
  private static boolean allowsAll(Set<String> allowed, Set<String> sent) {
    return allowed.isEmpty() || (allowed.contains("*") && Collections.disjoint(allowed, sent));
  }

  /**
   * Returns the parameters' names in a block, or empty unless it is one flat object. The server
   * ignores the case of both the block's and the parameters' names.
   */
  private Optional<Set<String>> namesIn(String block) {
    String upToNextBrace = "(?<content>(?:" + STRING + "|[^{}\"])*+)";
    String endWithoutSecondObject = "(?<end>}(?!\\s*,\\s*\\{))?";
    Matcher blocks =
        Pattern.compile(openingRegex(block) + upToNextBrace + endWithoutSecondObject)
            .matcher(rules.toLowerCase(Locale.ROOT));

    Set<String> names = new HashSet<>();
    while (blocks.find()) {
      if (blocks.group("end") == null) {
        return Optional.empty();
      }
      Matcher word = NAME_OR_VALUE.matcher(blocks.group("content"));
      while (word.find()) {
        if (word.group("sign") != null) {
          names.add(word.group("text").replace("\"", ""));
        }
      }
    }
    return Optional.of(names);
  }

  /**
   * Returns whether a block has a parameter with a non-empty list of values. An empty list means
   * all values, in both products.
   */
  boolean listsValuesIn(String block) {
    String emptyList = "\\[\\s*]";
    String upToListWithValues = "(?:" + STRING + "|[^}\"\\[]|" + emptyList + ")*+\\[";
    return Pattern.compile(openingRegex(block) + upToListWithValues).matcher(rules).find();
  }

  /**
   * Returns the rules without the content of the blocks, which names a request's fields and values
   * rather than settings and capabilities.
   */
  String rulesWithoutContent() {
    StringBuilder kept = new StringBuilder();
    String previous = "";
    boolean followsBlockName = false;
    Iterator<String> tokens = TOKEN.matcher(rules).results().map(MatchResult::group).iterator();
    while (tokens.hasNext()) {
      String token = tokens.next();
      if (followsBlockName && OPENING_BRACKETS.contains(token)) {
        skipPastClosingBracket(tokens);
        followsBlockName = false;
        continue;
      }
      kept.append(token);
      if (!token.isBlank() && !ASSIGNMENT_SIGNS.contains(token)) {
        // In path "allowed_parameters" { ... }, the name is only a path.
        followsBlockName = BLOCK_NAME.matcher(token).matches() && !previous.equals("path");
        previous = token;
      }
    }
    return kept.toString();
  }

  private static void skipPastClosingBracket(Iterator<String> tokens) {
    int depth = 1;
    while (depth > 0 && tokens.hasNext()) {
      String token = tokens.next();
      if (OPENING_BRACKETS.contains(token)) {
        depth++;
      } else if (CLOSING_BRACKETS.contains(token)) {
        depth--;
      }
    }
  }

  /** Returns a regex for any block's name and all that follows it, up to its opening brace. */
  static String openingRegex(String block) {
    String notInLongerName = "(?<![\\w/-])";
    String notAsPath = "(?<!path \")";
    // JSON quotes the name, and may wrap the object in a list. HCL may omit the sign.
    String upToBrace = "\"?\\s*[=:]?\\s*\\[?\\s*\\{";
    return notInLongerName + notAsPath + block + upToBrace;
  }
}
