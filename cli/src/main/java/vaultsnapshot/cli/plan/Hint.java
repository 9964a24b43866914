package vaultsnapshot.cli.plan;

import java.util.Optional;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Advice that only the text of a plan has. Unlike a note, it is neither in the JSON nor in a saved
 * plan.
 *
 * @param item the row under which it is listed, or empty for the whole plan
 * @param policyDiff a change to a policy that is shown after the text
 */
public record Hint(
    Optional<FullPath> item, String text, Optional<FieldDiff.PolicyDocument> policyDiff) {
  public static Hint general(String text) {
    return new Hint(Optional.empty(), text, Optional.empty());
  }

  public static Hint of(FullPath item, String text) {
    return new Hint(Optional.of(item), text, Optional.empty());
  }
}
