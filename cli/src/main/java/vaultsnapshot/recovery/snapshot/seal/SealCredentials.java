package vaultsnapshot.recovery.snapshot.seal;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import vaultsnapshot.account.AwsSessions;

/**
 * The user's settings for reaching a seal's external key, such as a KMS or transit key.
 *
 * @param environment the variables that supply the settings that a snapshot doesn't contain
 * @param stackProfile supplies the AWS profile of the stack whose S3 bucket the command reads, or
 *     nothing while that isn't known
 */
public record SealCredentials(
    Map<String, String> environment,
    AwsSessions sessions,
    Supplier<Optional<String>> stackProfile) {
  /** Omits the environment variables, which contain tokens. */
  @Override
  public String toString() {
    return "seal access";
  }
}
