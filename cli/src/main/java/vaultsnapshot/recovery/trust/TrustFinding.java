package vaultsnapshot.recovery.trust;

import java.util.Optional;
import vaultsnapshot.recovery.plan.Note;

/**
 * The result of one check of a snapshot, with its warning.
 *
 * @param warning the message to show if the command warns or asks about the result. It is present
 *     exactly if {@link CheckResult#needsWarning} is true
 */
public record TrustFinding(CheckResult result, Optional<Note> warning) {
  public static final TrustFinding NOT_RUN = new TrustFinding(CheckResult.NOT_RUN);

  public TrustFinding {
    if (warning.isPresent() != result.needsWarning()) {
      throw new IllegalArgumentException(
          result + (result.needsWarning() ? " needs a warning" : " takes no warning"));
    }
  }

  TrustFinding(CheckResult result) {
    this(result, Optional.empty());
  }

  TrustFinding(CheckResult result, Note warning) {
    this(result, Optional.of(warning));
  }
}
