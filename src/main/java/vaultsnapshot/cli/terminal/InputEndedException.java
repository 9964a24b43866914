package vaultsnapshot.cli.terminal;

import vaultsnapshot.core.errors.ExplainedException;

/** Standard input ended before an answer or a key was read. */
public final class InputEndedException extends ExplainedException {
  InputEndedException(String expected, Throwable cause) {
    super("Standard input ended. Expected " + expected + ".", cause);
  }
}
