package vaultsnapshot.recovery.contents;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The services outside a cluster that can have its seal's key.
 *
 * <p><b>To add a seal</b>, implement {@link Service} as {@link AwsKmsSeal} does, and add it to
 * {@link #all}. Every command then opens its snapshots and restores into its clusters. No other
 * class changes for a seal that wraps a data key, as those of the clouds do. In {@code pom.xml},
 * give its library the scope {@code provided}, which keeps it out of the function's package.
 *
 * @param variables the environment variables
 * @param beforeUse receives the name of a key before each request, such as {@code KMS key ARN}
 */
public record SealServices(Map<String, String> variables, Consumer<String> beforeUse) {
  /**
   * All that the commands know of one seal. Creating it must be cheap, and contact nothing.
   *
   * <p>If the key is disabled, deleted, denied or out of reach, {@link #unwrap} throws {@link
   * UnavailableKeyException} with advice. The commands add which snapshot or cluster is meant.
   */
  interface Service extends SealKeyUnwrapper {
    /** Returns the seal's name in the server's configuration, such as {@code awskms}. */
    String type();

    /**
     * Returns the key that {@link #unwrap} uses for this ID, without its version or replica. A
     * forger can name a key of their own, so the commands compare it with that of earlier
     * snapshots.
     *
     * @return nothing if the user's settings choose the key, and not the snapshot
     */
    Optional<String> keyChosenBy(String keyId);
  }

  private List<Service> all() {
    return List.of(new AwsKmsSeal(beforeUse), new TransitSeal(variables, beforeUse));
  }

  private Optional<Service> find(Seal seal) {
    return all().stream().filter(service -> service.type().equals(seal.type())).findFirst();
  }

  /** Returns the service that has this seal's key. For an unknown seal, each use of it fails. */
  public SealKeyUnwrapper of(Seal seal) {
    return find(seal).map(SealKeyUnwrapper.class::cast).orElse(this::refuse);
  }

  private byte[] refuse(String keyId, byte[] wrappedKey) throws UnavailableKeyException {
    throw new UnavailableKeyException(
        "Only these seals are supported: shamir, static, %s."
            .formatted(all().stream().map(Service::type).collect(Collectors.joining(", "))));
  }

  /** See {@link Service#keyChosenBy}, which needs no settings. */
  static Optional<String> keyChosenBy(Seal seal) {
    return new SealServices(Map.of(), _ -> {})
        .find(seal)
        .flatMap(service -> service.keyChosenBy(seal.keyId()));
  }

  /** Returns what stays the same while a cluster keeps its key. */
  static String stableKeyId(Seal seal) {
    return keyChosenBy(seal)
        .orElseGet(() ->
            switch (seal.type()) {
              case "static" -> seal.keyId();
              // It has no service here, but a cluster with the same key takes its snapshots.
              case "gcpckms" -> seal.keyId().replaceFirst("/cryptoKeyVersions/.*", "");
              // Other seals store only the key's version, which changes with each rotation.
              default -> "";
            });
  }

  /** Returns whether the user's credentials can decrypt snapshots with this seal. */
  public boolean opens(Seal seal) {
    try {
      return !seal.keyId().isEmpty() && new SealedMessage(seal.rootKeyBytes()).isOpenedBy(of(seal));
    } catch (IOException denied) {
      return false;
    }
  }

  /** The variables contain tokens. */
  @Override
  public String toString() {
    return "seal services";
  }
}
