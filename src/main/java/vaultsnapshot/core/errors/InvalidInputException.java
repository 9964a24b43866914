package vaultsnapshot.core.errors;

import java.util.ArrayList;
import java.util.List;

/** Reports all problems in an input, such as the settings or the event. Retrying can't help. */
public final class InvalidInputException extends ExplainedException {
  private final List<String> problems;

  /** Takes one sentence for each problem, and a heading such as "Configuration error". */
  public InvalidInputException(String heading, List<String> problems) {
    super(heading + ": " + InputProblems.joinFirstTen(stripPeriodsExceptLast(problems), ". "));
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

  public InvalidInputException(String heading, String problem) {
    this(heading, List.of(problem));
  }

  /** The sentence is the whole message, so it must say which input is invalid. */
  public InvalidInputException(String sentence) {
    super(sentence);
    this.problems = List.of(sentence);
  }

  public List<String> problems() {
    return problems;
  }
}
