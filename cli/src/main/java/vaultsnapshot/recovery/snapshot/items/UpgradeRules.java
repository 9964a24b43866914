package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Set;
import vaultsnapshot.core.text.Json;

/**
 * Rules that keep comparisons from reporting the changes that an upgraded server makes on its own,
 * at startup or when it writes an item. Such changes aren't incidents, and reverting them would
 * only last until the next start.
 *
 * <ul>
 *   <li>OpenBao 2.7 rewrites the policy {@code response-wrapping}: {@link #SERVER_MANAGED_POLICIES}
 *   <li>OpenBao 2.7 adds an empty {@code external_key_ref} to each version of a transit key: {@link
 *       #withoutZeroValues}
 *   <li>Vault 2.0 allows the header {@code Location} in {@code identity/}: {@link
 *       #withUpgradeDefaults}
 * </ul>
 */
public final class UpgradeRules {
  /** The policies that the server writes itself, and refuses to change. */
  static final Set<String> SERVER_MANAGED_POLICIES = Set.of("root", "response-wrapping");

  /** Not an upgrade rule: Vault has this policy built in. In OpenBao, users may take the name. */
  static final String VAULT_ONLY_POLICY_NAME = "control-group";

  private static final String RESPONSE_HEADERS_FIELD = "allowed_response_headers";
  private static final JsonPrimitive LOCATION_HEADER = new JsonPrimitive("Location");

  private UpgradeRules() {}

  public static boolean isServerManagedPolicy(String name, boolean isOpenBao) {
    return SERVER_MANAGED_POLICIES.contains(name)
        || (!isOpenBao && name.equals(VAULT_ONLY_POLICY_NAME));
  }

  /** Recursively removes unset fields. Don't use it on objects whose keys users choose. */
  public static JsonElement withoutZeroValues(JsonElement value) {
    if (value instanceof JsonArray list) {
      JsonArray members = new JsonArray();
      list.forEach(member -> members.add(withoutZeroValues(member)));
      return members;
    }
    if (value instanceof JsonObject object) {
      JsonObject fields = new JsonObject();
      object.asMap().forEach((name, field) -> fields.add(name, withoutZeroValues(field)));
      fields.entrySet().removeIf(field -> !FieldRules.isNonZero(field.getValue()));
      return fields;
    }
    return value;
  }

  /**
   * Returns a copy of an identity mount's stored or API entry with {@code Location} among its
   * allowed response headers, as Vault 2.0 adds it. Other mounts' entries are returned unchanged.
   */
  public static JsonObject withUpgradeDefaults(JsonObject entry) {
    if (!Json.text(entry, "type").orElse("").matches("(ns_)?identity")) {
      return entry;
    }
    JsonObject upgradedEntry = entry.deepCopy();
    JsonObject config = Json.objectOrEmpty(upgradedEntry, "config");
    JsonArray headers =
        config.get(RESPONSE_HEADERS_FIELD) instanceof JsonArray list ? list : new JsonArray();
    if (!headers.contains(LOCATION_HEADER)) {
      headers.add(LOCATION_HEADER);
    }
    config.add(RESPONSE_HEADERS_FIELD, headers);
    upgradedEntry.add("config", config);
    return upgradedEntry;
  }
}
