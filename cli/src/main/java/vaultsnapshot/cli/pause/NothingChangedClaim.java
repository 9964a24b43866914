package vaultsnapshot.cli.pause;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;

/** An error message's claim that the command has changed nothing. */
final class NothingChangedClaim {
  private static final Pattern CLAIM_PATTERN =
      Pattern.compile(
          "The cluster was not changed|[Nn]othing was changed|this command changed nothing");

  private NothingChangedClaim() {}

  /** Returns the error with any such claim replaced by a reference to the earlier writes. */
  static ExplainedException correct(ExplainedException error) {
    Matcher claim = CLAIM_PATTERN.matcher(error.getMessage());
    if (!claim.find()) {
      return error;
    }
    String message = claim.replaceAll(match -> replacementFor(match.group()));
    // Keep the exception type, which decides the exit code.
    return error instanceof InvalidInputException
        ? new InvalidInputException(message)
        : new ExplainedException(message, error);
  }

  private static String replacementFor(String claim) {
    boolean startsSentence = Character.isUpperCase(claim.charAt(0));
    return (startsSentence ? "Only" : "only") + " the writes reported above were made";
  }
}
