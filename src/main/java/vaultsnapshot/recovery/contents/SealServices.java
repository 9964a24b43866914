package vaultsnapshot.recovery.contents;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Knows which service has the key of which seal.
 *
 * <p><b>To add a seal</b>, implement {@link SealKeyUnwrapper} as {@link KmsSealKey} and {@link
 * TransitSealKey} do, and name it in {@link #of} and {@link #SUPPORTED}. If it stores a lasting ID
 * of its key, name it in {@link Seal} too. That is also the place for seals whose keys people
 * enter.
 *
 * @param variables the environment variables
 * @param beforeUse receives the name of a key before each request, such as {@code KMS key ARN}
 */
public record SealServices(Map<String, String> variables, Consumer<String> beforeUse) {
  /** The seals that can be decrypted, for messages. */
  public static final String SUPPORTED = "shamir, static, awskms and transit";

  /** Returns the service that has this seal's key. */
  public Optional<SealKeyUnwrapper> of(Seal seal) {
    return switch (seal.type()) {
      case "awskms" -> Optional.of(new KmsSealKey(arn -> beforeUse.accept("KMS key " + arn)));
      case "transit" -> Optional.of(new TransitSealKey(variables, beforeUse));
      default -> Optional.empty();
    };
  }

  /** The variables contain tokens. */
  @Override
  public String toString() {
    return SUPPORTED;
  }

  /** Returns whether the user's credentials can decrypt snapshots with this seal. */
  public boolean opens(Seal seal) {
    Optional<SealKeyUnwrapper> service = of(seal);
    if (service.isEmpty() || seal.keyId().isEmpty()) {
      return false;
    }
    try {
      return new SealedMessage(seal.rootKeyBytes()).isOpenedBy(service.get());
    } catch (IOException denied) {
      return false;
    }
  }
}
