package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.ItemTable;

/** The roles and settings of a PKI engine in the form of the API. */
public final class PkiComparer {
  public static final String ISSUER = "issuer_ref";

  private static final String NETWORKS = "allowed_ip_sans_cidr";

  /** The API's names of stored fields. */
  private static final Map<String, String> NAMES =
      Map.of("extended_key_usage_list", "ext_key_usage", "issuer", ISSUER);

  /**
   * Stored fields that aren't sent: the legacy TTL fields, and one whose default only Vault
   * Enterprise can change.
   */
  private static final String NOT_SHOWN = "(max_)?ttl|no_store_metadata";

  /**
   * The defaults for fields that a role from an older version or the other product lacks. They
   * match how that role behaved.
   */
  private static final JsonObject DEFAULTS =
      Json.of(
          ISSUER,
          "default",
          "allow_wildcard_certificates",
          true,
          "cn_validations",
          List.of("email", "hostname"),
          "serial_number_source",
          "json-csr",
          "not_after_bound",
          "permit",
          "not_before_bound",
          "permit");

  /** The names of settings in the API and in the storage. */
  public static final Map<String, String> SETTINGS =
      Map.of("config/cluster", "config/cluster", "config/crl", "config/crl", "config/urls", "urls");

  private PkiComparer() {}

  /** Compares a role or settings in their own engine, where each CA has the same name and ID. */
  static LiveComparison compare(LiveMount live, String name, JsonObject stored)
      throws IOException, InterruptedException {
    if (SETTINGS.containsKey(name)) {
      return settingsItem(live, name, settingsOf(stored)).comparer().compare(name);
    }
    JsonObject role = roleOf(stored);
    return new LiveComparison(
        live.read(name).map(current -> differenceOfRole(current, role)).orElse(Difference.MISSING),
        () -> live.write(name, role));
  }

  /** Returns stored settings in the form of the API. */
  public static JsonObject settingsOf(JsonObject storedSettings) {
    JsonObject settings = storedSettings.deepCopy();
    // Vault stores unset URLs as empty strings, but rejects those in a request.
    settings.asMap().values().removeIf(new JsonPrimitive("")::equals);
    // The server computes this field.
    settings.remove("version");
    return settings;
  }

  public static ApiItem settingsItem(LiveMount live, String name, JsonObject wanted) {
    JsonObject defaults =
        ItemTable.find("pki", Objects.requireNonNull(SETTINGS.get(name))).fields().defaults();
    return new JsonItem(wanted, Fields.ofApi().withDefaults(defaults)).asSettings(name, live);
  }

  /** Compares a role. Both have the form of the API. */
  public static Difference differenceOfRole(JsonObject current, JsonObject role) {
    // 0 leaves the choice to Vault, which shows it as 256 while the role has no CA.
    if (!Fields.isSet(role.get("signature_bits"))) {
      current.asMap().replace("signature_bits", new JsonPrimitive(256), new JsonPrimitive(0));
    }
    return new JsonItem(role, Fields.ofApi().withDefaults(DEFAULTS))
        .differenceTo(current, State.DIFFERENT);
  }

  /**
   * Converts a stored role to its API form. Unknown fields are kept, so that the comparison with
   * Vault's response reports those that Vault ignores.
   */
  public static JsonObject roleOf(JsonObject stored) {
    JsonObject role = new JsonObject();
    for (String name : stored.keySet()) {
      if (name.endsWith("_duration")) {
        role.add(name.replaceFirst("(ttl)_duration$", "$1"), Mount.seconds(stored.get(name)));
      } else if (name.equals(NETWORKS)) {
        JsonArray networks = new JsonArray();
        Json.objects(stored, name).forEach(network -> networks.add(cidr(network)));
        role.add(name, networks);
      } else if (!name.matches(NOT_SHOWN)) {
        role.add(NAMES.getOrDefault(name, name.replaceFirst("_list$", "")), stored.get(name));
      }
    }
    // An upgrade leaves new fields empty in the storage, and the server fills them when it reads.
    role.entrySet()
        .removeIf(field ->
            DEFAULTS.has(field.getKey())
                && (field.getValue().isJsonNull()
                    || field.getValue().equals(new JsonPrimitive(""))));
    return role;
  }

  /** Go stores a network as its address, and the bytes of its mask. */
  private static String cidr(JsonObject network) {
    byte[] mask = Base64.getDecoder().decode(Json.text(network, "Mask").orElse(""));
    return Json.text(network, "IP").orElse("") + "/" + new BigInteger(1, mask).bitCount();
  }
}
