package vaultsnapshot.cli.terminal;

import vaultsnapshot.core.errors.ExplainedException;

/** Standard input ended before an answer or a key was read. */
public final class InputEndedException extends ExplainedException {
  InputEndedException(String expectedInput, Throwable cause) {
    super("Standard input ended. Expected " + expectedInput + ".", cause);
  }

  private InputEndedException(InputEndedException original, String problemsText) {
    super(problemsText + original.getMessage(), original);
  }

  /** Starts the message with the problems of earlier lines, which made more input necessary. */
  public InputEndedException withEarlierProblems(String problemsText) {
    return new InputEndedException(this, problemsText);
  }
}
