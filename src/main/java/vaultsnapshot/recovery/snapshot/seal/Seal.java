package vaultsnapshot.recovery.snapshot.seal;

import java.nio.ByteBuffer;
import java.util.Optional;
import vaultsnapshot.core.text.Printable;

/**
 * The seal of a cluster, which encrypts the cluster's own keys. {@link KeyService} says how to add
 * one.
 *
 * @param type such as {@code shamir} or {@code awskms}
 * @param keyId the key outside the cluster, such as the ARN of a KMS key; empty if there is none
 * @param rootKey the encrypted root key. It changes with each rekey of the unseal keys
 */
public record Seal(String type, String keyId, ByteBuffer rootKey) {

  /**
   * A placeholder for a seal whose records weren't found in the snapshot. Its key matches no other
   * seal's.
   */
  public static final Seal NOT_FOUND = new Seal("unknown", "", ByteBuffer.allocate(0));

  public static Seal of(String type, SealedMessage rootKey) {
    String keyId = rootKey.isFromEnterprise() ? "" : rootKey.keyId();
    return new Seal(type, keyId, ByteBuffer.wrap(rootKey.bytes()));
  }

  public boolean isFound() {
    return !equals(NOT_FOUND);
  }

  /** Returns whether people unseal the cluster with their keys. */
  public boolean isShamir() {
    return type.equals("shamir");
  }

  /** Returns whether the key is in the server's configuration. */
  public boolean isStatic() {
    return type.equals("static");
  }

  boolean isTransit() {
    return type.equals("transit");
  }

  Optional<KeyService> keyService() {
    return KeyService.all().stream().filter(service -> service.type().equals(type)).findFirst();
  }

  /** Returns whether a spare key can stand in for this seal. Its format is only for AWS KMS. */
  public boolean allowsSpareKey() {
    return type.equals("awskms");
  }

  /**
   * Returns whether the snapshot itself names the external key that decrypts it, which could be a
   * forger's key.
   */
  public boolean choosesItsKey() {
    return chosenKey().isPresent();
  }

  /**
   * Returns the key's name for messages, or a generic phrase if the seal stores only the key's
   * version.
   */
  public String keyName() {
    return stableKeyId().isEmpty() ? "used by the source cluster" : Printable.line(keyId);
  }

  /**
   * Returns whether the user must enter keys to decrypt a snapshot. Otherwise, an external service
   * holds the key.
   */
  public boolean hasEnteredKeys() {
    return isShamir() || isStatic();
  }

  /** Returns whether a cluster with this seal can restore data of the seal {@code other}. */
  public boolean opens(Seal other) {
    return isShamir() ? other.isFound() && rootKey.equals(other.rootKey) : hasKeyOf(other);
  }

  /**
   * Returns whether {@code other} uses a different version of the same external key. That version
   * may have been disabled since.
   */
  public boolean hasOtherVersionThan(Seal other) {
    // The ID of an AWS key has no version, but differs between its replicas.
    return !hasEnteredKeys()
        && !keyId.startsWith("arn:")
        && hasKeyOf(other)
        && !keyId.equals(other.keyId);
  }

  /** Returns whether a cluster with the seal {@code other} unseals with the same external key. */
  public boolean hasKeyOf(Seal other) {
    return isFound() && type.equals(other.type) && stableKeyId().equals(other.stableKeyId());
  }

  byte[] rootKeyBytes() {
    byte[] bytes = new byte[rootKey.remaining()];
    rootKey.duplicate().get(bytes);
    return bytes;
  }

  private Optional<String> chosenKey() {
    return keyService().flatMap(service -> service.keyChosenBy(keyId));
  }

  /** Returns the key's ID without the parts that change with its version or replica. */
  private String stableKeyId() {
    return isStatic()
        ? keyId
        : chosenKey().orElseGet(() -> KeyService.keyWithoutService(type, keyId));
  }
}
