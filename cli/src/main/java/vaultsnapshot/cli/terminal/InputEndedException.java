package vaultsnapshot.cli.terminal;

import vaultsnapshot.core.errors.ExplainedException;

/** Standard input ended before an answer or a key was read. */
public final class InputEndedException extends ExplainedException {
  InputEndedException(String expected, Throwable cause) {
    super("Standard input ended. Expected " + expected + ".", cause);
  }

  private InputEndedException(InputEndedException end, String problems) {
    super(problems + end.getMessage(), end);
  }

  /**
   * Returns a copy of this exception whose message starts with the problems of earlier input lines,
   * which explain why more input was needed.
   */
  public InputEndedException withEarlierProblems(String problems) {
    return new InputEndedException(this, problems);
  }
}
