package vaultsnapshot.core.vault.discovery;

import com.google.gson.JsonObject;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/**
 * The response of {@code sys/seal-status}.
 *
 * @param type the type of the seal, such as {@code shamir} or {@code awskms}, or {@link
 *     #UNKNOWN_AUTO_UNSEAL}
 * @param shares the number of unseal or recovery keys
 * @param threshold how many of the unseal or recovery keys make a quorum
 * @param clusterId the cluster's ID; empty while the node is sealed
 * @param clusterName the cluster's name; empty while the node is sealed, or if the listener hides
 *     it
 * @param version the server's version; empty if the listener hides it
 */
public record SealStatus(
    boolean initialized,
    boolean sealed,
    String type,
    int shares,
    int threshold,
    Optional<String> clusterId,
    String clusterName,
    Optional<String> storageType,
    String version) {
  /** The type of an auto-unseal seal whose kind the server doesn't report. */
  public static final String UNKNOWN_AUTO_UNSEAL = "auto-unseal";

  /** Returns empty if {@code json} isn't a {@code sys/seal-status} response. */
  static Optional<SealStatus> parse(JsonObject json) {
    return Json.bool(json, "sealed")
        .map(sealed ->
            new SealStatus(
                Json.bool(json, "initialized").orElse(true),
                sealed,
                type(json),
                count(json, "n"),
                count(json, "t"),
                Json.escapedText(json, "cluster_id").filter(id -> !id.isEmpty()),
                text(json, "cluster_name"),
                Json.escapedText(json, "storage_type").filter(type -> !type.isEmpty()),
                text(json, "version")));
  }

  /**
   * Vault before 1.15.3 and OpenBao before 2.4 report the type of the recovery keys, which is
   * always {@code shamir}. Only auto-unseal has recovery keys.
   */
  private static String type(JsonObject json) {
    String type = text(json, "type");
    boolean hasRecoveryKeys = Json.bool(json, "recovery_seal").orElse(false);
    return hasRecoveryKeys && type.equals("shamir") ? UNKNOWN_AUTO_UNSEAL : type;
  }

  private static String text(JsonObject json, String name) {
    return Json.escapedText(json, name).orElse("");
  }

  private static int count(JsonObject json, String name) {
    return Math.toIntExact(Json.wholeNumber(json, name).filter(n -> n >= 0 && n <= 255).orElse(0L));
  }
}
