package vaultsnapshot.recovery.seal;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A cloud's service that has the key of a seal, such as AWS KMS. The server encrypts each message
 * with a new AES-256-GCM key, and stores that key as the service has wrapped it.
 *
 * <p><b>To add a seal:</b>
 *
 * <ol>
 *   <li>Implement this interface in a new class. {@code AwsKms} is an example.
 *   <li>Add the class to {@link #all}.
 *   <li>If it needs a library, add that to {@code pom.xml} with the scope {@code provided}. The
 *       build then packs it into the command, and not into the function.
 * </ol>
 *
 * Every command then opens its snapshots and restores into its clusters. The rest of the code reads
 * the messages, decrypts them and checks the archive in the same way for each service.
 */
interface KeyService {
  static List<KeyService> all() {
    return List.of(new AwsKms());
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
   * @param variables the environment, for settings that a snapshot doesn't contain
   * @param beforeUse call it with the key's name before each request, so that the user sees it
   * @throws UnavailableKeyException with advice as its only argument, if the key is disabled,
   *     deleted, denied or out of reach. The commands add which snapshot or cluster is meant
   */
  byte[] unwrap(
      String keyId, byte[] wrappedKey, Map<String, String> variables, Consumer<String> beforeUse)
      throws IOException;
}
