package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.write.api.MountClient;

/**
 * A cache of a PKI mount's issuers in the running cluster. It finds the counterpart of an issuer
 * from the snapshot by its certificate, because an imported issuer gets a new ID.
 */
final class LiveIssuers {
  private final MountClient targetMount;
  private final Map<String, StoredIssuer> oldIssuersById;

  /** The issuers as the API returns them, by PEM certificate. */
  private final Map<String, JsonObject> issuersByCertificate = new ConcurrentHashMap<>();

  /** Creates a cache that is empty until {@link #refreshAll} is called. */
  LiveIssuers(MountClient targetMount, Map<String, StoredIssuer> oldIssuersById) {
    this.targetMount = targetMount;
    this.oldIssuersById = oldIssuersById;
  }

  void refreshAll() throws IOException, InterruptedException {
    // If the engine was missing at planning, the run may have enabled it since. So list its issuers
    // anyway, and treat a refusal as an empty list.
    IoSupplier<List<String>> listIssuerIds =
        () -> targetMount.api().list(targetMount.path() + "issuers");
    issuersByCertificate.clear();
    List<String> ids =
        targetMount.existedAtPlan()
            ? listIssuerIds.get()
            : IoSupplier.emptyOnPermanentFailure(listIssuerIds).orElse(List.of());
    for (String id : ids) {
      refresh(id);
    }
  }

  void refresh(String liveId) throws IOException, InterruptedException {
    targetMount
        .read("issuer/" + liveId)
        .ifPresent(issuer ->
            issuersByCertificate.put(Json.text(issuer, "certificate").orElse("").strip(), issuer));
  }

  void cacheResponse(StoredIssuer issuer, JsonObject response) {
    issuersByCertificate.put(issuer.certificate(), response);
  }

  Optional<JsonObject> find(StoredIssuer issuer) {
    return Optional.ofNullable(issuersByCertificate.get(issuer.certificate()));
  }

  /** Returns whether the issuer exists together with its private key. */
  boolean hasKeyOf(StoredIssuer issuer) {
    return !find(issuer).flatMap(live -> Json.text(live, "key_id")).orElse("").isEmpty();
  }

  /** Translates an issuer's ID in the snapshot. Returns empty if the cluster lacks that issuer. */
  Optional<String> liveIdOf(String oldId) {
    return Optional.ofNullable(oldIssuersById.get(oldId))
        .flatMap(this::find)
        .flatMap(liveIssuer -> Json.text(liveIssuer, "issuer_id"));
  }

  boolean isInSnapshot(String liveId) {
    return oldIssuersById.keySet().stream()
        .map(this::liveIdOf)
        .anyMatch(Optional.of(liveId)::equals);
  }

  /** Translates the issuer's {@code manual_chain}. Returns empty if one of its CAs is missing. */
  Optional<List<String>> translatedChainOf(StoredIssuer issuer) {
    List<String> chain =
        issuer.manualChain().stream().flatMap(id -> liveIdOf(id).stream()).toList();
    return chain.size() == issuer.manualChain().size() ? Optional.of(chain) : Optional.empty();
  }

  /** Returns whether an issuer with another certificate now has this issuer's name. */
  boolean isNameTaken(StoredIssuer issuer) {
    return issuer.name().isPresent()
        && issuersByCertificate.entrySet().stream()
            .anyMatch(other ->
                Json.text(other.getValue(), "issuer_name").equals(issuer.name())
                    && !other.getKey().equals(issuer.certificate()));
  }
}
