package vaultsnapshot.support.simulation;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoApi;

/** Checks after an {@code undo} what only the cluster's clients would notice. */
public final class Clients {
  private static final Duration LIFETIME = Duration.ofHours(24);

  private final BaoApi api;

  /** By the IDs of the transit keys. */
  private final Map<String, String> ciphertexts = new HashMap<>();

  public Clients(BaoApi api) {
    this.api = api;
  }

  /** Encrypts a text with each transit key. */
  public void encrypt(Map<String, Thing> view) {
    for (Thing key : matching(view, "[^/]+/keys/.+")) {
      JsonObject answer =
          api.post(key.path().replace("/keys/", "/encrypt/"), Json.of("plaintext", "aGk=")).data();
      ciphertexts.putIfAbsent(key.id(), ClusterView.text(answer, "ciphertext"));
    }
  }

  /**
   * Returns the keys that can't read their old ciphertexts, and the CAs without a revocation list.
   */
  public List<String> findFaults(Map<String, Thing> after) {
    List<String> faults = new ArrayList<>();
    for (Thing key : matching(after, "[^/]+/keys/.+")) {
      if (ciphertexts.containsKey(key.id())) {
        JsonObject body = Json.of("ciphertext", ciphertexts.get(key.id()));
        if (!api.call("POST", key.path().replace("/keys/", "/decrypt/"), Optional.of(body))
            .isSuccess()) {
          faults.add("can't read its old ciphertext: " + key.path());
        }
      }
    }
    for (Thing issuer : matching(after, "[^/]+/issuer/.*")) {
      String list = issuer.path().replaceFirst("[^/]*$", issuer.id() + "/crl");
      if (!api.call("GET", list, Optional.empty()).body().toString().contains("BEGIN X509 CRL")) {
        faults.add("has no revocation list: " + issuer.path());
      }
    }
    return faults;
  }

  /** Lets Vault delete each new version in an engine after a day. */
  public void shortenLifetime(String engine) {
    api.post(engine + "config", Json.of("delete_version_after", LIFETIME.toHours() + "h"));
  }

  /** Returns the versions that Vault will still delete, although their engine's setting is back. */
  public List<String> findDoomedVersions(Map<String, Thing> after) {
    List<String> faults = new ArrayList<>();
    ClusterView.mounts(api)
        .forEach((engine, mount) -> {
          if (ClusterView.typeOf(mount).equals("kv2")
              && ClusterView.text(api.get(engine + "config").data(), "delete_version_after")
                  .equals("0s")) {
            for (Thing secret : matching(after, Pattern.quote(engine) + ".+")) {
              JsonObject metadata =
                  api.get(engine + "metadata/" + secret.path().substring(engine.length())).data();
              if (Json.objectOrEmpty(metadata, "versions").asMap().values().stream()
                  .anyMatch(version -> endsInTheFuture(version.getAsJsonObject()))) {
                faults.add("will be deleted: " + secret.path());
              }
            }
          }
        });
    return faults;
  }

  private static boolean endsInTheFuture(JsonObject version) {
    String end = ClusterView.text(version, "deletion_time");
    return !end.isEmpty() && Instant.parse(end).isAfter(Instant.now().plus(LIFETIME.dividedBy(2)));
  }

  private static List<Thing> matching(Map<String, Thing> view, String paths) {
    return view.values().stream().filter(thing -> thing.path().matches(paths)).toList();
  }
}
