package vaultsnapshot.cli.plan.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reformats an HCL or JSON policy with one rule on each line, so that a diff shows each change with
 * its path. It doesn't interpret the rules, and drops only whitespace and the commas between rules.
 */
final class PolicyFormatter {
  /** A quoted string, a line comment, a block comment, a word, or any other character. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "\"(?:\\\\.|[^\"\\\\\\n])*+\"|(?:#|//)[^\\n]*|(?s:/\\*.*?\\*/)|[\\w.+-]++|[^ \\t\\r\\n]");

  private static final Pattern PATH = Pattern.compile("(?:\\w+ )?\"(?:\\\\.|[^\"\\\\])*+\"");

  /** A rule, comment or brace, reformatted as one {@code line}, and its original text. */
  record Rule(String oneLine, String originalText) {}

  private final List<Rule> rules = new ArrayList<>();
  private final StringBuilder line = new StringBuilder();
  private final String policy;
  private int ruleStart;

  private PolicyFormatter(String policy) {
    this.policy = policy;
  }

  /**
   * Splits a policy into rules. Returns nothing if the policy has a heredoc, an interpolation or an
   * unterminated string or comment, because whitespace may be significant there.
   */
  static Optional<List<Rule>> splitIntoRules(String policy) {
    return policy.contains("${") ? Optional.empty() : new PolicyFormatter(policy).split();
  }

  /** Returns the start of a formatted rule, up to the end of its path. */
  static Optional<String> ruleHeader(String rule) {
    Matcher path = PATH.matcher(rule);
    return path.lookingAt() ? Optional.of(path.group()) : Optional.empty();
  }

  private Optional<List<Rule>> split() {
    // In a JSON policy, the rules are inside the top-level object and its "path" object.
    int ruleDepth = policy.stripLeading().startsWith("{") ? 2 : 0;
    int depth = 0;
    String previous = "";
    for (Matcher matcher = TOKEN.matcher(policy); matcher.find(); ) {
      String token = matcher.group();
      if (Set.of("\"", "<", "/").contains(token)) {
        return Optional.empty(); // An unterminated string, a heredoc or an unterminated comment.
      }
      if (token.startsWith("#") || token.startsWith("/")) {
        // Give each comment a line of its own. Inside a rule's line, it could be mistaken for part
        // of the rule, or seem to comment out the rest.
        rules.add(new Rule(token.strip(), token));
        ruleStart = line.isEmpty() ? matcher.end() : ruleStart;
      } else if (token.equals(",") && line.isEmpty()) {
        ruleStart = matcher.end();
      } else {
        append(previous, token);
        depth += token.equals("{") ? 1 : token.equals("}") ? -1 : 0;
        if (depth <= ruleDepth
            && (token.equals("{") || token.equals("}") || previous.equals("="))) {
          finishRule(matcher.end());
        }
        previous = token;
      }
    }
    finishRule(policy.length());
    return Optional.of(rules);
  }

  private void append(String previous, String token) {
    boolean omitsSpace =
        line.isEmpty() || previous.equals("[") || Set.of("]", ",", ":").contains(token);
    line.append(omitsSpace ? "" : " ").append(token);
  }

  private void finishRule(int end) {
    if (!line.isEmpty()) {
      rules.add(new Rule(line.toString(), policy.substring(ruleStart, end).strip()));
    }
    line.setLength(0);
    ruleStart = end;
  }
}
