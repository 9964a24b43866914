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
 * @param policyText a policy or the body of one of its rules, without comments
 */
record ParameterBlocks(String policyText) {
  static final String ALLOWED_PARAMETERS = "allowed_parameters";
  static final String DENIED_PARAMETERS = "denied_parameters";

  private static final String QUOTED_STRING_REGEX = PolicyText.QUOTED_STRING_REGEX;
  private static final String WORD_REGEX = "[\\w-]++";

  private static final Pattern TOKEN =
      Pattern.compile(QUOTED_STRING_REGEX + "|" + WORD_REGEX + "|\\s++|(?s:.)");

  private static final Set<String> OPENING_BRACKETS = Set.of("[", "{");
  private static final Set<String> CLOSING_BRACKETS = Set.of("]", "}");
  private static final Set<String> ASSIGNMENT_SIGNS = Set.of("=", ":");

  private static final Pattern BLOCK_NAME =
      Pattern.compile("\"?(allowed|denied|required)_parameters\"?");

  /** Matches a whole word or string, and the sign after it if it is a parameter's name. */
  private static final Pattern NAME_OR_VALUE =
      Pattern.compile("(?<text>" + QUOTED_STRING_REGEX + "|" + WORD_REGEX + ")\\s*(?<sign>[=:])?");

  /** A block that can't be read counts as a restriction. */
  boolean allowsAnyValuesFor(Set<String> sentParameters) {
    if (sentParameters.isEmpty()) {
      return true;
    }
    Optional<Set<String>> deniedNames = parameterNamesIn(DENIED_PARAMETERS);
    Optional<Set<String>> allowedNames = parameterNamesIn(ALLOWED_PARAMETERS);
    if (deniedNames.isEmpty() || allowedNames.isEmpty()) {
      return false;
    }
    return deniesNone(deniedNames.get(), sentParameters)
        && leavesUnlimited(allowedNames.get(), sentParameters);
  }

  private static boolean deniesNone(Set<String> deniedNames, Set<String> sentParameters) {
    return !deniedNames.contains("*") && Collections.disjoint(deniedNames, sentParameters);
  }

  /** A parameter that is listed by name may be limited to some values, even beside {@code *}. */
  private static boolean leavesUnlimited(Set<String> allowedNames, Set<String> sentParameters) {
    return allowedNames.isEmpty()
        || (allowedNames.contains("*") && Collections.disjoint(allowedNames, sentParameters));
  }

  /**
   * Returns the parameters' names in a block, or nothing if it isn't one flat object. A missing
   * block has no names. The server ignores the case of the block's and the parameters' names.
   */
  private Optional<Set<String>> parameterNamesIn(String blockName) {
    String upToNextBrace = "(?<content>(?:" + QUOTED_STRING_REGEX + "|[^{}\"])*+)";
    String singleObjectEnd = "(?<end>}(?!\\s*,\\s*\\{))?";
    Matcher blockMatcher =
        Pattern.compile(openingRegex(blockName) + upToNextBrace + singleObjectEnd)
            .matcher(policyText.toLowerCase(Locale.ROOT));

    Set<String> names = new HashSet<>();
    while (blockMatcher.find()) {
      if (blockMatcher.group("end") == null) {
        return Optional.empty();
      }
      Matcher word = NAME_OR_VALUE.matcher(blockMatcher.group("content"));
      while (word.find()) {
        if (word.group("sign") != null) {
          names.add(word.group("text").replace("\"", ""));
        }
      }
    }
    return Optional.of(names);
  }

  /**
   * Returns whether a block lists values, as in {@code "ttl" = ["1h"]}. An empty list doesn't
   * count, because it means all values in both Vault and OpenBao.
   */
  boolean hasValueListIn(String blockName) {
    String emptyList = "\\[\\s*]";
    String upToValues = "(?:" + QUOTED_STRING_REGEX + "|[^}\"\\[]|" + emptyList + ")*+\\[";
    return Pattern.compile(openingRegex(blockName) + upToValues).matcher(policyText).find();
  }

  /** Empties the parameter blocks, whose words could be taken for settings or capabilities. */
  String textWithoutParameters() {
    StringBuilder keptText = new StringBuilder();
    String previousToken = "";
    boolean followsBlockName = false;
    Iterator<String> tokens =
        TOKEN.matcher(policyText).results().map(MatchResult::group).iterator();
    while (tokens.hasNext()) {
      String token = tokens.next();
      if (followsBlockName && OPENING_BRACKETS.contains(token)) {
        skipPastClosingBracket(tokens);
        followsBlockName = false;
        continue;
      }
      keptText.append(token);
      if (!token.isBlank() && !ASSIGNMENT_SIGNS.contains(token)) {
        // In path "allowed_parameters" { ... }, the name is only a path.
        followsBlockName = BLOCK_NAME.matcher(token).matches() && !previousToken.equals("path");
        previousToken = token;
      }
    }
    return keptText.toString();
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

  /** Returns a regex for the start of the block with this name, up to its opening brace. */
  static String openingRegex(String blockName) {
    String notInLongerName = "(?<![\\w/-])";
    String notAsPath = "(?<!path \")";
    // JSON quotes the name, and may wrap the object in a list. HCL may omit the sign.
    String upToBrace = "\"?\\s*[=:]?\\s*\\[?\\s*\\{";
    return notInLongerName + notAsPath + blockName + upToBrace;
  }
}
