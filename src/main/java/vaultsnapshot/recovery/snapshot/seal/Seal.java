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
 * @param rootKey the encrypted root key. It changes when people get new unseal keys
 */
public record Seal(String type, String keyId, ByteBuffer rootKey) {

  /** Stands for a seal whose records are at an unknown place. It has the key of no other seal. */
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

  /** Returns whether a snapshot chooses the key that decrypts it, which could be a forger's. */
  public boolean choosesItsKey() {
    return chosenKey().isPresent();
  }

  /** Names the key for people. Some seals store only its version. */
  public String keyName() {
    return stableKeyId().isEmpty() ? "used by the source cluster" : Printable.line(keyId);
  }

  /** Returns whether people enter the key that opens a snapshot. Otherwise a service has it. */
  public boolean hasEnteredKeys() {
    return isShamir() || isStatic();
  }

  /** Returns whether a cluster with this seal can restore data of the seal {@code other}. */
  public boolean opens(Seal other) {
    return isShamir() ? other.isFound() && rootKey.equals(other.rootKey) : hasKeyOf(other);
  }

  /**
   * Returns whether the same key encrypted the root key of {@code other} in another version. That
   * version can be disabled by now.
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

  /** Returns what stays the same while a cluster keeps its key. */
  private String stableKeyId() {
    return isStatic()
        ? keyId
        : chosenKey().orElseGet(() -> KeyService.keyWithoutService(type, keyId));
  }
}
