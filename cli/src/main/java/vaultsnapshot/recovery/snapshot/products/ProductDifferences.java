package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.FieldRules;

/**
 * A table of the options that only Vault or only OpenBao has, and of what happens when the other
 * product gets data that uses them. {@code ProductOptionsIT} compares the table with both servers.
 */
public final class ProductDifferences {
  private static final EntryKind APPROLE = new EntryKind("approle", "role/", "role/");
  private static final EntryKind CERT = new EntryKind("cert", "cert/", "certs/");
  private static final EntryKind CERT_CONFIG = new EntryKind("cert", "config", "config");
  private static final EntryKind JWT = new EntryKind("jwt", "role/", "role/");
  private static final EntryKind JWT_CONFIG = new EntryKind("jwt", "config", "config");
  private static final EntryKind KUBERNETES = new EntryKind("kubernetes", "role/", "role/");
  private static final EntryKind KUBERNETES_CONFIG =
      new EntryKind("kubernetes", "config", "config");
  private static final EntryKind USERPASS = new EntryKind("userpass", "user/", "users/");
  private static final EntryKind DATABASE = new EntryKind("database", "config/", "config/");
  private static final EntryKind OIDC_CLIENT =
      new EntryKind("identity", "oidc_provider/client/", "oidc/client/");
  private static final EntryKind ACME = new EntryKind("pki", "config/acme", "config/acme");
  private static final EntryKind CRL = new EntryKind("pki", "config/crl", "config/crl");
  private static final EntryKind TIDY =
      new EntryKind("pki", "config/auto-tidy", "config/auto-tidy");
  private static final EntryKind ISSUER = new EntryKind("pki", "config/issuer/", "issuer/");
  private static final EntryKind SSH = new EntryKind("ssh", "roles/", "roles/");
  private static final EntryKind CORS = new EntryKind("system", "config/cors", "config/cors");
  private static final EntryKind QUOTAS = new EntryKind("system", "quotas/config", "quotas/config");
  public static final EntryKind PKI_ROLE = new EntryKind("pki", "role/", "roles/");
  public static final EntryKind TRANSIT = new EntryKind("transit", "policy/", "keys/");
  public static final EntryKind POLICY = new EntryKind("system", "policy/", "policies/acl/");

  /** A KV v2 engine's or secret's settings, as JSON. Only for {@link #optionsLostIn}. */
  public static final EntryKind KV = new EntryKind("kv", "", "config");

  /** Any mount's tuning, which is in the mount table. Only for {@link #optionsLostIn}. */
  public static final EntryKind MOUNT = new EntryKind("", "", "tune");

  private static final long ACME_MAX_TTL_NANOS = Duration.ofDays(90).toNanos();

  /** The stored number of this {@code leaf_not_after_behavior} of a PKI issuer. */
  private static final int ALWAYS_ENFORCE_ERR = 3;

  public static final List<Option> VAULT_ONLY =
      List.of(
          widensIfLost(CERT, "allowed_organizations", fieldIsSet("AllowedOrganizations")),
          widensIfLost(CERT, "ocsp_this_update_max_age", fieldIsSet("OcspThisUpdateMaxAge")),
          widensIfLost(ACME, "challenge_excluded_ip_ranges"),
          widensIfLost(ACME, "challenge_permitted_ip_ranges"),
          widensIfLost(
              ACME,
              "max_ttl",
              json ->
                  numberOrZero(json, "max_ttl") > 0
                      && numberOrZero(json, "max_ttl") < ACME_MAX_TTL_NANOS),
          breaksIfLost(ACME, "max_ttl", json -> numberOrZero(json, "max_ttl") > ACME_MAX_TTL_NANOS),
          widensIfLost(
              PKI_ROLE, "serial_number_source", fieldIsSet("serial_number_source", "json-csr")),
          breaksIfLost(APPROLE, "alias_metadata"),
          breaksIfLost(CERT, "alias_metadata"),
          breaksIfLost(JWT, "alias_metadata"),
          breaksIfLost(KUBERNETES, "alias_metadata"),
          breaksIfLost(USERPASS, "alias_metadata"),
          breaksIfLost(CERT_CONFIG, "enable_metadata_on_failures"),
          breaksIfLost(JWT_CONFIG, "jwks_pairs"),
          breaksIfLost(JWT_CONFIG, "unsupported_critical_cert_extensions"),
          breaksIfLost(KUBERNETES_CONFIG, "use_annotations_as_alias_metadata"),
          breaksIfLost(QUOTAS, "absolute_rate_limit_exempt_paths"),
          breaksIfLost(MOUNT, "trim_request_trailing_slashes"),
          // The following differences don't appear in the servers' API schemas.
          widensIfLost(
              ISSUER,
              "leaf_not_after_behavior=always_enforce_err",
              json -> numberOrZero(json, "not_after_behavior") == ALWAYS_ENFORCE_ERR),
          widensIfLost(
              POLICY,
              "denied_parameters checks on the individual values in a list",
              policyMatches(PolicyText::hasDeniedValueList)),
          widensIfLost(
              POLICY,
              "Vault's wildcard matching for LIST requests",
              mayListMoreIn(/* targetIsOpenBao= */ true)),
          breaksIfLost(
              POLICY,
              "allowed_parameters checks on the individual values in a list",
              policyMatches(PolicyText::hasAllowedValueList)),
          breaksIfLost(
              POLICY,
              "ignoring control_group",
              policyMatches(text -> text.hasBlock("control_group"))),
          breaksIfLost(
              PKI_ROLE, "'*' in identity template values", ProductDifferences::isTemplatedPkiRole),
          breaksIfLost(
              SSH,
              "',' and '*' in identity template values",
              ProductDifferences::isTemplatedSshRole),
          breaksIfLost(
              DATABASE,
              "tls_ca, tls_certificate and private_key of PostgreSQL",
              ProductDifferences::hasPostgresTls));

  public static final List<Option> OPENBAO_ONLY =
      List.of(
          widensIfLost(APPROLE, "token_strictly_bind_ip"),
          widensIfLost(CERT, "token_strictly_bind_ip"),
          widensIfLost(JWT, "token_strictly_bind_ip"),
          widensIfLost(KUBERNETES, "token_strictly_bind_ip"),
          widensIfLost(USERPASS, "token_strictly_bind_ip"),
          widensIfLost(
              OIDC_CLIENT,
              "authorization_code=false",
              json -> Json.bool(json, "authorization_code").equals(Optional.of(false))),
          widensIfLost(PKI_ROLE, "allowed_ip_sans_cidr"),
          widensIfLost(PKI_ROLE, "not_after_bound", fieldIsSet("not_after_bound", "permit")),
          widensIfLost(PKI_ROLE, "not_before_bound", fieldIsSet("not_before_bound", "permit")),
          restrictsWhileFalse(
              PKI_ROLE,
              "allow_globs_in_identity_templates",
              "allow_globs_in_identity_templates",
              ProductDifferences::isTemplatedPkiRole),
          restrictsWhileFalse(
              SSH,
              "allow_commas_in_identity_templates",
              "allow_commas_in_identity_templates",
              ProductDifferences::isTemplatedSshRole),
          restrictsWhileFalse(
              SSH,
              "allow_wildcards_in_identity_templates",
              "allow_wildcards_in_identity_templates",
              ProductDifferences::isTemplatedSshRole),
          restrictsWhileFalse(
              POLICY,
              "allow_slashes_in_identity_templates",
              "AllowSlashesInIdentityTemplates",
              policyMatches(PolicyText::hasCustomTemplate)),
          restrictsWhileFalse(
              POLICY,
              "allow_wildcards_in_identity_templates",
              "AllowWildcardsInIdentityTemplates",
              policyMatches(PolicyText::hasCustomTemplate)),
          widensIfLost(POLICY, "expiration", fieldIsSet("Expiration")),
          breaksIfLost(POLICY, "cas_required", fieldIsSet("CASRequired")),
          breaksIfLost(JWT, "callback_mode", fieldIsSet("callback_mode", "client")),
          breaksIfLost(JWT, "oauth2_metadata"),
          breaksIfLost(JWT, "token_policies_template_claims"),
          breaksIfLost(JWT_CONFIG, "override_allowed_server_names"),
          breaksIfLost(OIDC_CLIENT, "client_credentials"),
          breaksIfLost(PKI_ROLE, "not_before"),
          breaksIfLost(CRL, "allow_expired_cert_revocation"),
          breaksIfLost(TIDY, "revoked_safety_buffer"),
          breaksIfLost(TIDY, "tidy_invalid_certs"),
          breaksIfLost(KV, "metadata_cas_required"),
          breaksIfLost(CORS, "allow_credentials"),
          // The following differences don't appear in the servers' API schemas.
          widensIfLost(
              POLICY, "control_group", policyMatches(text -> text.hasBlock("control_group"))),
          widensIfLost(
              POLICY,
              "OpenBao's stricter allowed_parameters check for list values",
              policyMatches(PolicyText::hasAllowedValueList)),
          widensIfLost(
              POLICY,
              "OpenBao's wildcard matching for LIST requests",
              mayListMoreIn(/* targetIsOpenBao= */ false)),
          widensIfLost(TRANSIT, "soft-delete", fieldIsSet("soft_deleted")));

  private ProductDifferences() {}

  /** A kind of storage entry, such as PKI roles. The key and the path are relative to the mount. */
  public record EntryKind(String mountType, String keyOrPrefix, String apiPath) {
    boolean contains(MountStorageEntry entry) {
      // The oidc auth method is jwt under another name, so it has the same options.
      boolean hasType = entry.mount().baseType().replaceFirst("^oidc$", "jwt").equals(mountType);
      // Kubernetes is also a secrets engine, but only the auth method has options in this table.
      return hasType
          && (entry.mount().isAuthMethod() || !mountType.equals("kubernetes"))
          && (keyOrPrefix.endsWith("/")
              ? entry.relativeKey().startsWith(keyOrPrefix)
              : entry.relativeKey().equals(keyOrPrefix));
    }
  }

  /**
   * An option that only Vault or only OpenBao has.
   *
   * @param name the option's field, or a description for the user
   * @param widensAccessIfLost true if losing the option grants more access, false if it makes
   *     something stop working
   */
  public record Option(
      EntryKind kind, String name, boolean widensAccessIfLost, Predicate<JsonObject> isUsed) {}

  /** Returns the options that a stored entry uses and the target product doesn't have. */
  public static List<Option> optionsLostIn(
      boolean targetIsOpenBao, EntryKind kind, JsonObject stored) {
    return optionsLackedBy(targetIsOpenBao).stream()
        .filter(option -> option.kind().equals(kind) && option.isUsed().test(stored))
        .toList();
  }

  /** Returns nothing if such entries have no options that the target product lacks. */
  public static Optional<EntryKind> findAffectedKind(
      boolean targetIsOpenBao, MountStorageEntry entry) {
    return optionsLackedBy(targetIsOpenBao).stream()
        .map(Option::kind)
        .filter(kind -> kind.contains(entry))
        .findFirst();
  }

  private static List<Option> optionsLackedBy(boolean targetIsOpenBao) {
    return targetIsOpenBao ? VAULT_ONLY : OPENBAO_ONLY;
  }

  private static Option widensIfLost(EntryKind kind, String name) {
    return widensIfLost(kind, name, fieldIsSet(name));
  }

  private static Option widensIfLost(EntryKind kind, String name, Predicate<JsonObject> isUsed) {
    return new Option(kind, name, /* widensAccessIfLost= */ true, isUsed);
  }

  private static Option breaksIfLost(EntryKind kind, String name) {
    return breaksIfLost(kind, name, fieldIsSet(name));
  }

  private static Option breaksIfLost(EntryKind kind, String name, Predicate<JsonObject> isUsed) {
    return new Option(kind, name, /* widensAccessIfLost= */ false, isUsed);
  }

  /** Creates an option that restricts access while false. {@code field} is its stored name. */
  private static Option restrictsWhileFalse(
      EntryKind kind, String name, String field, Predicate<JsonObject> isAffected) {
    return widensIfLost(kind, name + "=false", isAffected.and(fieldIsSet(field).negate()));
  }

  /** Neutral values count as unset, because with them both products behave the same. */
  private static Predicate<JsonObject> fieldIsSet(String field, String... neutralValues) {
    return json ->
        FieldRules.isNonZero(json.get(field))
            && Json.text(json, field).filter(List.of(neutralValues)::contains).isEmpty();
  }

  private static long numberOrZero(JsonObject json, String field) {
    return Json.wholeNumber(json, field).orElse(0L);
  }

  private static Predicate<JsonObject> policyMatches(Predicate<PolicyText> predicate) {
    return json -> predicate.test(PolicyText.of(json));
  }

  private static Predicate<JsonObject> mayListMoreIn(boolean targetIsOpenBao) {
    return policyMatches(text -> ListPermissionCheck.mayAllowMoreIn(targetIsOpenBao, text));
  }

  private static boolean isTemplatedPkiRole(JsonObject role) {
    return fieldIsSet("allowed_domains_template")
        .or(fieldIsSet("allowed_uri_sans_template"))
        .test(role);
  }

  private static boolean isTemplatedSshRole(JsonObject role) {
    return fieldIsSet("allowed_users_template")
        .or(fieldIsSet("allowed_domains_template"))
        .test(role);
  }

  private static boolean hasPostgresTls(JsonObject connection) {
    return Json.text(connection, "plugin_name").equals(Optional.of("postgresql-database-plugin"))
        && fieldIsSet("tls_ca")
            .or(fieldIsSet("tls_certificate"))
            .or(fieldIsSet("private_key"))
            .test(Json.objectOrEmpty(connection, "connection_details"));
  }
}
