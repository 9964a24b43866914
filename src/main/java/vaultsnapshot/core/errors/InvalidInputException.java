package vaultsnapshot.core.errors;

import java.util.List;

/** Reports all problems in the settings, the event or the secret. Retrying can't help. */
public final class InvalidInputException extends ExplainedException {
  private final List<String> problems;

  /**
   * Creates an exception whose message contains all problems.
   *
   * @param source what was read, such as "settings"
   * @param problems one line each, such as "VAULT_ADDR isn't set"
   */
  public InvalidInputException(String source, List<String> problems) {
    super(source + ": " + Problems.firstOf(problems, ". "));
    this.problems = List.copyOf(problems);
  }

  public InvalidInputException(String source, String problem) {
    this(source, List.of(problem));
  }

  /** Creates an exception for one problem, whose sentence names the input itself. */
  public InvalidInputException(String sentence) {
    super(sentence);
    this.problems = List.of(sentence);
  }

  /** Returns the problems, one line each. */
  public List<String> problems() {
    return problems;
  }
}
