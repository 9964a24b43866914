package vaultsnapshot.recovery.write.roles;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.UrlPaths;
import vaultsnapshot.recovery.snapshot.items.FieldRules;

/**
 * Checks whether the server would store a role unchanged if it were written through the API. When
 * in doubt, the checks return false.
 *
 * @param keepsCase whether the server stores the names of roles and groups as given, instead of in
 *     lower case
 */
record RoleRoundTripCheck(RoleKind kind, String name, boolean isOpenBao, boolean keepsCase) {
  private static final List<String> CONSTRAINT_FIELDS =
      List.of(
          "token_bound_cidrs",
          "bind_secret_id",
          "secret_id_bound_cidrs",
          "bound_audiences",
          "bound_subject",
          "bound_claims");

  /** Returns whether the role has only known fields, in the server's current format. */
  boolean fieldsSurviveWrite(JsonObject role) {
    return role.keySet().stream().allMatch(field -> survivesWrite(role, field))
        && kind.serverFilledFields(isOpenBao).stream()
            .allMatch(field ->
                role.get(field) instanceof JsonPrimitive value && !value.getAsString().isEmpty())
        // The API joins an LDAP user's groups with commas, so these names can't be read back.
        && Json.textList(role, "groups").stream()
            .noneMatch(group -> group.isEmpty() || group.contains(","))
        // The server stores a malformed CIDR in quotes, and adds more quotes with each write.
        && Json.textList(role, "token_bound_cidrs").stream()
            .allMatch(cidr -> cidr.matches("[0-9a-f.:/]+"));
  }

  /**
   * Returns whether a write would keep the role's name, and a mapping's lists of names. The server
   * normalizes them, but may have stored them under another configuration or version.
   */
  boolean namesSurviveWrite(JsonObject role) {
    if (!UrlPaths.worksInUrl("/" + name) || !isNormalized(List.of(name), keepsCase)) {
      return false;
    }
    List<String> policies = Json.textList(role, "policies");
    return !kind.isUserOrGroupMapping()
        || (isNormalized(Json.textList(role, "groups"), keepsCase)
            && isNormalized(policies, /* allowsCapitals= */ kind == RoleKind.OKTA_USER)
            // The server drops all other policies from a list that has root.
            && !policies.contains("root"));
  }

  /** The server trims names. Except for an Okta user, it also sorts them and drops duplicates. */
  private boolean isNormalized(List<String> names, boolean allowsCapitals) {
    Stream<String> normalized =
        names.stream()
            .map(each -> allowsCapitals ? each : each.toLowerCase(Locale.ROOT))
            .map(String::strip)
            .filter(each -> !each.isEmpty());
    return names.equals(
        (kind == RoleKind.OKTA_USER ? normalized : normalized.distinct().sorted()).toList());
  }

  private boolean survivesWrite(JsonObject role, String field) {
    JsonElement value = role.get(field);
    return switch (field) {
      case "name" -> value.equals(new JsonPrimitive(name));
      // Only SSH roles have these two. They must be CA roles, in the server's current format.
      case "key_type" -> value.equals(new JsonPrimitive("ca"));
      case "role_version" -> value.equals(new JsonPrimitive(isOpenBao ? 4 : 3));
      default ->
          !FieldRules.isNonZero(value)
              || kind.credentialFields().contains(field)
              || (kind.writableFields().contains(field)
                  && (!kind.isDeprecatedField(field) || value.equals(role.get("token_" + field))));
    };
  }

  /**
   * Returns whether the server's validation would accept a write of this whole role. A stored role
   * can fail it, because deprecated fields and per-field endpoints can store values that a full
   * write rejects.
   */
  boolean passesValidation(JsonObject role) {
    long ttl = Json.wholeNumber(role, "token_ttl").orElse(0L);
    long maxTtl = Json.wholeNumber(role, "token_max_ttl").orElse(0L);
    boolean hasBothIpBindings =
        RoleFormat.isSet(role, "token_strictly_bind_ip")
            && RoleFormat.isSet(role, "token_bound_cidrs");
    return (maxTtl == 0 || ttl <= maxTtl)
        && !hasBothIpBindings
        && hasValidTokenType(role)
        && hasValidClaims(role)
        && isConstrainedIfNeeded(role);
  }

  private boolean hasValidTokenType(JsonObject role) {
    return kind == RoleKind.TOKEN
        || switch (Json.text(role, "token_type").orElse("default")) {
          case "default", "service" -> true;
          case "batch" ->
              !RoleFormat.isSet(role, "token_period") && !RoleFormat.isSet(role, "token_num_uses");
          default -> false;
        };
  }

  private boolean isConstrainedIfNeeded(JsonObject role) {
    boolean needsConstraint =
        kind == RoleKind.APPROLE || Json.text(role, "role_type").equals(Optional.of("jwt"));
    return !needsConstraint
        || CONSTRAINT_FIELDS.stream().anyMatch(field -> RoleFormat.isSet(role, field));
  }

  private static boolean hasValidClaims(JsonObject role) {
    return !Json.text(role, "bound_claims_type").equals(Optional.of("glob"))
        || Json.objectOrEmpty(role, "bound_claims").asMap().values().stream()
            .flatMap(claim ->
                claim instanceof JsonArray list ? list.asList().stream() : Stream.of(claim))
            .allMatch(claim -> claim instanceof JsonPrimitive value && value.isString());
  }
}
