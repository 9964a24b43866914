package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A cloud key management service that holds an auto-unseal key, such as AWS KMS. The server
 * encrypts each message with a new AES-256-GCM key, and stores that key wrapped by the service.
 *
 * <p><b>To add a seal:</b>
 *
 * <ol>
 *   <li>Implement this interface in a new class. {@code AwsKms} is an example, and {@code
 *       AwsKmsTest} tests it with a fake server.
 *   <li>Add the class to {@link #all}.
 *   <li>If it needs a library, add that to {@code cli/pom.xml}, and its version to {@code
 *       parent/pom.xml}. {@code ./test --all} prints the library's line for {@code
 *       tools/requirements/libraries.txt}.
 *   <li>Name the seal in {@code README.md} (Limits), {@code docs/recover/keys.md} and {@code
 *       docs/operate/move.md}.
 * </ol>
 *
 * No other class or test needs to change. Every command then opens the seal's snapshots and
 * restores into its clusters, because the messages have one format for all services. Spare keys
 * work only with AWS KMS.
 */
interface KeyService {
  static List<KeyService> all() {
    return List.of(new AwsKms());
  }

  /**
   * Returns the ID of a seal's key without its version, for a seal type that has no {@code
   * KeyService}. {@code restore} uses the result to recognize that two clusters have the same key.
   * It is empty for most seal types, because they store only the version. When you add a service,
   * remove its seal type from this method.
   */
  static String keyNameOfUnsupportedSeal(String type, String keyId) {
    return type.equals("gcpckms") ? keyId.replaceFirst("/cryptoKeyVersions/.*", "") : "";
  }

  /** Returns the seal's name in the server's configuration, such as {@code awskms}. */
  String sealType();

  /**
   * Returns the name of the service's key that {@link #unwrap} would use for a key ID from a
   * snapshot, without its version or replica Region. A forged snapshot can name the forger's own
   * key, so the CLI compares this name with that in earlier snapshots.
   *
   * @return the name, or nothing if the stored ID is only a version, and the user's settings choose
   *     the key
   */
  Optional<String> keyNameOf(String keyId);

  /**
   * Asks the service to decrypt the wrapped AES key of one message. The caller zeroes the result
   * after use.
   *
   * @param keyId the ID of the service's key as the server stored it, such as an ARN. Validate it,
   *     because it can be forged
   * @param announceKey a callback that shows the key's name to the user. Call it before each
   *     request
   * @throws UnavailableKeyException with advice for the user, if the service's key is disabled,
   *     deleted, denied or unreachable, or if the user's settings name a different key. The caller
   *     adds to the message which snapshot or cluster is affected
   */
  byte[] unwrap(
      String keyId, byte[] wrappedKey, SealCredentials credentials, Consumer<String> announceKey)
      throws IOException;
}
