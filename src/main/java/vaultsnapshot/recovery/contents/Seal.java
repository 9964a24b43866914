package vaultsnapshot.recovery.contents;

import java.nio.ByteBuffer;
import vaultsnapshot.core.text.Printable;

/**
 * The seal of a cluster, which encrypts the cluster's own keys. {@link SealServices} says how to
 * add one.
 *
 * @param type such as {@code shamir} or {@code awskms}
 * @param keyId the key outside the cluster, such as the ARN of a KMS key; empty if there is none
 * @param rootKey the encrypted root key. It changes when people get new unseal keys
 */
public record Seal(String type, String keyId, ByteBuffer rootKey) {

  static Seal of(String type, SealedMessage rootKey) {
    String keyId = rootKey.isFromEnterprise() ? "" : rootKey.keyId();
    return new Seal(type, keyId, ByteBuffer.wrap(rootKey.bytes()));
  }

  /** Returns whether people unseal the cluster with their keys. */
  public boolean isShamir() {
    return type.equals("shamir");
  }

  /** Returns whether the key is in the server's configuration. */
  public boolean isStatic() {
    return type.equals("static");
  }

  /** Returns whether the key is in AWS KMS. Only such a seal can have a spare key. */
  public boolean isKms() {
    return type.equals("awskms");
  }

  /** Returns whether a snapshot chooses the key that decrypts it, which could be a forger's. */
  public boolean choosesItsKey() {
    return SealServices.keyChosenBy(this).isPresent();
  }

  /** Names the key for people. Some seals store only its version. */
  public String keyName() {
    return stableKeyId().isEmpty() ? "that the snapshot's cluster had" : Printable.line(keyId);
  }

  /** Returns whether people enter the key that opens a snapshot. Otherwise a service has it. */
  public boolean hasEnteredKeys() {
    return isShamir() || isStatic();
  }

  /** Returns whether a cluster with this seal can restore data of the seal {@code other}. */
  public boolean opens(Seal other) {
    return isShamir() ? rootKey.equals(other.rootKey) : hasKeyOf(other);
  }

  /** Returns whether a cluster with the seal {@code other} unseals with the same external key. */
  public boolean hasKeyOf(Seal other) {
    return type.equals(other.type) && stableKeyId().equals(other.stableKeyId());
  }

  byte[] rootKeyBytes() {
    byte[] bytes = new byte[rootKey.remaining()];
    rootKey.duplicate().get(bytes);
    return bytes;
  }

  private String stableKeyId() {
    return SealServices.stableKeyId(this);
  }
}
