package vaultsnapshot.recovery.snapshot.seal;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import vaultsnapshot.account.AwsProfileChoice;

/**
 * The user's settings for reaching the key of a seal.
 *
 * @param variables the environment, for settings that a snapshot doesn't contain
 * @param stackProfile the AWS profile of the stack whose bucket the command reads, once it is known
 */
public record SealAccess(
    Map<String, String> variables, AwsProfileChoice aws, Supplier<Optional<String>> stackProfile) {
  /** Omits the environment variables, which contain tokens. */
  @Override
  public String toString() {
    return "seal access";
  }
}
