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
 *   <li>If it needs a library, add that to {@code pom.xml} with the scope {@code provided}, so that
 *       only the command gets it. {@code ./test --all} prints its line for {@code
 *       tools/requirements/libraries.txt}.
 *   <li>Name the seal in {@code README.md} (Limits), {@code docs/recover/keys.md} and {@code
 *       docs/operate/move.md}.
 * </ol>
 *
 * No other class or test changes. Every command then opens the seal's snapshots and restores into
 * its clusters, because the messages have one format for all services. Spare keys work only with
 * AWS KMS.
 */
interface KeyService {
  static List<KeyService> all() {
    return List.of(new AwsKms());
  }

  /**
   * Returns the key's ID without its version, for a seal that has no {@code KeyService}. With it,
   * {@code restore} recognises the same key. Most seals store only the version, so it is empty.
   * When you add a service, remove its seal here.
   */
  static String keyWithoutService(String type, String keyId) {
    return type.equals("gcpckms") ? keyId.replaceFirst("/cryptoKeyVersions/.*", "") : "";
  }

  /** Returns the seal's name in the server's configuration, such as {@code awskms}. */
  String type();

  /**
   * Returns the key that {@link #unwrap} uses for this ID, without its version or replica. A forger
   * can name a key of their own, so the commands compare it with that of earlier snapshots.
   *
   * @return nothing if the user's settings choose the key, because the ID is only its version
   */
  Optional<String> keyChosenBy(String keyId);

  /**
   * Asks the service for the AES key of one message. The caller erases it after use.
   *
   * @param keyId as the server stored it, such as an ARN. Check it, because it can be forged
   * @param beforeUse call it with the key's name before each request, so that the user sees it
   * @throws UnavailableKeyException with advice for the user, if the key is disabled, deleted,
   *     denied or out of reach, or if the settings name another key. The commands add which
   *     snapshot or cluster is meant
   */
  byte[] unwrap(String keyId, byte[] wrappedKey, SealAccess access, Consumer<String> beforeUse)
      throws IOException;
}
