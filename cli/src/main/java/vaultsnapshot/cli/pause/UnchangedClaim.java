package vaultsnapshot.cli.pause;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;

/** An error message's claim that the command has changed nothing. */
final class UnchangedClaim {
  private static final Pattern WORDINGS =
      Pattern.compile(
          "The cluster was not changed|[Nn]othing was changed|this command changed nothing");

  private UnchangedClaim() {}

  /** Returns the error with any such claim replaced by a reference to the earlier writes. */
  static ExplainedException correct(ExplainedException refusal) {
    Matcher claim = WORDINGS.matcher(refusal.getMessage());
    if (!claim.find()) {
      return refusal;
    }
    String message = claim.replaceAll(found -> replacementFor(found.group()));
    // Keep the exception type, which decides the exit code.
    return refusal instanceof InvalidInputException
        ? new InvalidInputException(message)
        : new ExplainedException(message, refusal);
  }

  private static String replacementFor(String claim) {
    boolean startsSentence = Character.isUpperCase(claim.charAt(0));
    return (startsSentence ? "Only" : "only") + " the writes reported above were made";
  }
}
