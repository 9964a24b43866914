package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Mount;

/** Converts a role of a PKI engine to the form of the API, which has other names and seconds. */
final class StoredPkiRole {
  private static final Map<String, String> NAMES =
      Map.of("extended_key_usage_list", "ext_key_usage", "issuer", "issuer_ref");
  private static final String NETWORKS = "allowed_ip_sans_cidr";

  /** The old form of the lifetimes, and a default that only Vault Enterprise can change. */
  private static final String NOT_SHOWN = "(max_)?ttl|no_store_metadata";

  private StoredPkiRole() {}

  /**
   * Keeps each field, so that the comparison with Vault's answer names those that Vault ignores.
   */
  static JsonObject toApi(JsonObject stored) {
    JsonObject role = new JsonObject();
    for (String name : stored.keySet()) {
      if (name.endsWith("_duration")) {
        role.add(name.replaceFirst("(ttl)_duration$", "$1"), Mount.seconds(stored.get(name)));
      } else if (name.equals(NETWORKS)) {
        role.asMap()
            .putAll(
                Json.of(name, Json.objects(stored, name).stream().map(StoredPkiRole::cidr).toList())
                    .asMap());
      } else if (!name.matches(NOT_SHOWN)) {
        role.add(NAMES.getOrDefault(name, name.replaceFirst("_list$", "")), stored.get(name));
      }
    }
    return role;
  }

  /** Go stores a network as its address, and the bytes of its mask. */
  private static String cidr(JsonObject network) {
    byte[] mask = Base64.getDecoder().decode(Json.text(network, "Mask").orElse(""));
    return Json.text(network, "IP").orElse("") + "/" + new BigInteger(1, mask).bitCount();
  }
}
