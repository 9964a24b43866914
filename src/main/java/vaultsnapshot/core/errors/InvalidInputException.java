package vaultsnapshot.core.errors;

import java.util.ArrayList;
import java.util.List;

/**
 * Reports all problems in an input, such as the environment variables, the Lambda event or the
 * Secrets Manager secret. Retrying can't help.
 */
public final class InvalidInputException extends ExplainedException {
  private final List<String> problems;

  /**
   * Creates an exception whose message lists the problems.
   *
   * @param source the name of the input, such as "settings", with which the message begins
   * @param problems one sentence for each problem, such as "VAULT_ADDR isn't set"
   */
  public InvalidInputException(String source, List<String> problems) {
    super(source + ": " + InputProblems.joinFirstTen(stripPeriodsExceptLast(problems), ". "));
    this.problems = List.copyOf(problems);
  }

  /** Some sentences bring their own period, which the separator would double. */
  private static List<String> stripPeriodsExceptLast(List<String> problems) {
    List<String> sentences = new ArrayList<>(problems);
    for (int i = 0; i < sentences.size() - 1; i++) {
      sentences.set(i, sentences.get(i).replaceFirst("\\.$", ""));
    }
    return sentences;
  }

  public InvalidInputException(String source, String problem) {
    this(source, List.of(problem));
  }

  /**
   * Creates an exception for one problem. The sentence is the whole message, so it must say which
   * input is invalid.
   */
  public InvalidInputException(String sentence) {
    super(sentence);
    this.problems = List.of(sentence);
  }

  /** Returns one sentence for each problem. */
  public List<String> problems() {
    return problems;
  }
}
