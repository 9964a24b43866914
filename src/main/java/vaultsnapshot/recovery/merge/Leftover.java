package vaultsnapshot.recovery.merge;

import java.util.List;

/**
 * A change of the accident that stays. It contains no secret.
 *
 * @param details each {@link Reason} says what they are. Paths are complete
 */
public record Leftover(ItemRef item, Reason reason, List<String> details) {
  public boolean isFailure() {
    return reason.kind() != Reason.Kind.NOTE;
  }
}
