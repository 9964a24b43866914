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
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/** Converts stored PKI roles and settings to the API's format, and compares them. */
public final class PkiComparer {
  public static final String ISSUER_FIELD = "issuer_ref";

  private static final String CIDRS_FIELD = "allowed_ip_sans_cidr";

  private static final Map<String, String> RENAMED_FIELDS =
      Map.of("extended_key_usage_list", "ext_key_usage", "issuer", ISSUER_FIELD);

  /**
   * Matches the stored role fields that aren't sent to the API: the legacy TTL fields, and {@code
   * no_store_metadata}, whose default only Vault Enterprise can change.
   */
  private static final String UNSENT_FIELDS_PATTERN = "(max_)?ttl|no_store_metadata";

  /**
   * The values to assume for fields that a role lacks because an older server version or a
   * different product (Vault or OpenBao) wrote it. They match how the role behaved on that server.
   */
  private static final JsonObject ROLE_DEFAULTS =
      Json.of(
          ISSUER_FIELD,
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

  /** The API paths and the storage keys are both relative to the mount. */
  public static final Map<String, String> STORAGE_KEYS_BY_API_PATH =
      Map.of("config/cluster", "config/cluster", "config/crl", "config/crl", "config/urls", "urls");

  private PkiComparer() {}

  /**
   * Compares a stored PKI role or group of settings with the one at this path in the same live
   * engine. Because it is the same, references to issuers by name or ID need no translation.
   */
  static DifferenceAndWrite compare(MountClient engine, String path, JsonObject stored)
      throws IOException, InterruptedException {
    if (STORAGE_KEYS_BY_API_PATH.containsKey(path)) {
      return settingsItem(engine, path, toApiSettings(stored)).comparer().compare(path);
    }
    JsonObject role = toApiRole(stored);
    Optional<Difference> difference = engine.read(path).map(live -> differenceOfRole(live, role));
    return new DifferenceAndWrite(
        difference.orElse(Difference.MISSING), () -> engine.write(path, role));
  }

  public static JsonObject toApiSettings(JsonObject storedSettings) {
    JsonObject settings = storedSettings.deepCopy();
    // Omit empty strings. Vault stores unset URLs that way, but rejects them in a request.
    settings.asMap().values().removeIf(new JsonPrimitive("")::equals);
    settings.remove("version"); // The server computes it.
    return settings;
  }

  public static ApiItem settingsItem(MountClient engine, String path, JsonObject wanted) {
    JsonObject defaults =
        ItemTable.recordTypeOf("pki", Objects.requireNonNull(STORAGE_KEYS_BY_API_PATH.get(path)))
            .fieldRules()
            .defaults();
    return new JsonComparer(wanted, FieldRules.forApiJson().addDefaults(defaults))
        .toConfigItem(path, engine);
  }

  /** Compares two roles in the API's format. This may modify {@code current}. */
  public static Difference differenceOfRole(JsonObject current, JsonObject role) {
    // A signature_bits of 0 lets Vault choose, and shows as 256 while the role has no CA.
    if (!FieldRules.isNonZero(role.get("signature_bits"))) {
      current.asMap().replace("signature_bits", new JsonPrimitive(256), new JsonPrimitive(0));
    }
    return new JsonComparer(role, FieldRules.forApiJson().addDefaults(ROLE_DEFAULTS))
        .differenceFromLive(current, State.DIFFERENT);
  }

  /** Keeps unknown fields, so that the comparison reports those that Vault ignores. */
  public static JsonObject toApiRole(JsonObject stored) {
    JsonObject role = new JsonObject();
    for (String name : stored.keySet()) {
      if (name.endsWith("_duration")) {
        role.add(
            name.replaceFirst("(ttl)_duration$", "$1"), Mount.nanosToSeconds(stored.get(name)));
      } else if (name.equals(CIDRS_FIELD)) {
        JsonArray networks = new JsonArray();
        Json.objects(stored, name).forEach(network -> networks.add(toCidr(network)));
        role.add(name, networks);
      } else if (!name.matches(UNSENT_FIELDS_PATTERN)) {
        role.add(
            RENAMED_FIELDS.getOrDefault(name, name.replaceFirst("_list$", "")), stored.get(name));
      }
    }
    // Remove empty fields that have a default, so that the default applies. A server upgrade leaves
    // new fields empty in storage, and the server fills them in when it reads the role.
    role.entrySet()
        .removeIf(field ->
            ROLE_DEFAULTS.has(field.getKey())
                && (field.getValue().isJsonNull()
                    || field.getValue().equals(new JsonPrimitive(""))));
    return role;
  }

  /** Converts a stored Go {@code net.IPNet}: an address and a Base64-encoded mask. */
  private static String toCidr(JsonObject network) {
    byte[] mask = Base64.getDecoder().decode(Json.text(network, "Mask").orElse(""));
    return Json.text(network, "IP").orElse("") + "/" + new BigInteger(1, mask).bitCount();
  }
}
