package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Printable;

/**
 * Decrypts with the keys that are outside a cluster: in a transit engine or a {@link KeyService}.
 *
 * @param beforeUse receives the name of a key before each request, such as {@code KMS key ARN}
 */
public record SealServices(SealAccess access, Consumer<String> beforeUse) {

  /** Returns the unwrapper for a seal. For an unsupported seal type, every call of it fails. */
  public SealKeyUnwrapper of(Seal seal) {
    if (seal.isTransit()) {
      return new TransitSeal(access.variables(), beforeUse);
    }
    return (keyId, wrappedKey) ->
        seal.keyService()
            .orElseThrow(() -> unknownSeal(seal))
            .unwrap(keyId, wrappedKey, access, beforeUse);
  }

  private static UnavailableKeyException unknownSeal(Seal seal) {
    return new UnavailableKeyException(
        "The CLI can't decrypt snapshots with the seal type '%s'. It supports only shamir, static, %s and transit."
            .formatted(
                Printable.line(seal.type()),
                KeyService.all().stream().map(KeyService::type).collect(Collectors.joining(", "))));
  }

  /** Returns whether this is a transit seal, and {@code VAULT_TRANSIT_SEAL_ADDR} is set. */
  public boolean hasTransitSettings(Seal seal) {
    return seal.isTransit()
        && !access.variables().getOrDefault(TransitSeal.PREFIX + "ADDR", "").isBlank();
  }

  /** Returns whether the user's credentials can decrypt snapshots with this seal. */
  public boolean opens(Seal seal) {
    return !seal.keyId().isEmpty() && whyNotOpened(seal).isEmpty();
  }

  /** Returns why the user's credentials don't decrypt the root key that this seal has encrypted. */
  public Optional<String> whyNotOpened(Seal seal) {
    try {
      return whyUnavailable(seal);
    } catch (DamagedArchiveException changed) {
      return Optional.of(Failures.message(changed));
    }
  }

  /** Like {@link #whyNotOpened}, but fails if the service shows that the root key was changed. */
  public Optional<String> whyUnavailable(Seal seal) throws DamagedArchiveException {
    SealKeyUnwrapper key = of(seal);
    SealedMessage rootKey = new SealedMessage(seal.rootKeyBytes());
    try {
      if (rootKey.isOpenedBy(key)) {
        return Optional.empty();
      }
      if (rootKey.hasWrappedKey()) {
        // The key service has unwrapped the right key, so a failed decryption means tampering.
        throw SealedChecksums.changed();
      }
      return Optional.of(key.wrongKeyAdvice());
    } catch (DamagedArchiveException changed) {
      throw changed;
    } catch (IOException denied) {
      return Optional.of(Failures.message(denied));
    }
  }
}
