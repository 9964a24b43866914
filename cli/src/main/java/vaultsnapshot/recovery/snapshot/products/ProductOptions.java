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
public final class ProductOptions {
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

  /**
   * The location of the settings of a KV v2 engine or secret. They are stored as protobuf, so the
   * caller converts them to JSON.
   */
  public static final EntryKind KV = new EntryKind("kv", "", "config");

  /** The location of any mount's tuning options, which are stored in the mount table. */
  public static final EntryKind MOUNT = new EntryKind("", "", "tune");

  private static final long ACME_MAX_TTL = Duration.ofDays(90).toNanos();

  public static final List<Option> OF_VAULT =
      List.of(
          widens(CERT, "allowed_organizations", isSet("AllowedOrganizations")),
          widens(CERT, "ocsp_this_update_max_age", isSet("OcspThisUpdateMaxAge")),
          widens(ACME, "challenge_excluded_ip_ranges"),
          widens(ACME, "challenge_permitted_ip_ranges"),
          widens(
              ACME,
              "max_ttl",
              json -> number(json, "max_ttl") > 0 && number(json, "max_ttl") < ACME_MAX_TTL),
          breaks(ACME, "max_ttl", json -> number(json, "max_ttl") > ACME_MAX_TTL),
          widens(PKI_ROLE, "serial_number_source", isSet("serial_number_source", "json-csr")),
          breaks(APPROLE, "alias_metadata"),
          breaks(CERT, "alias_metadata"),
          breaks(JWT, "alias_metadata"),
          breaks(KUBERNETES, "alias_metadata"),
          breaks(USERPASS, "alias_metadata"),
          breaks(CERT_CONFIG, "enable_metadata_on_failures"),
          breaks(JWT_CONFIG, "jwks_pairs"),
          breaks(JWT_CONFIG, "unsupported_critical_cert_extensions"),
          breaks(KUBERNETES_CONFIG, "use_annotations_as_alias_metadata"),
          breaks(QUOTAS, "absolute_rate_limit_exempt_paths"),
          breaks(MOUNT, "trim_request_trailing_slashes"),
          // The following differences don't appear in the servers' API schemas.
          widens(
              ISSUER,
              "leaf_not_after_behavior=always_enforce_err",
              json -> number(json, "not_after_behavior") == 3),
          widens(
              POLICY,
              "denied_parameters checks on the individual values in a list",
              policy(PolicyText::listsDeniedValues)),
          widens(POLICY, "Vault's wildcard matching for LIST requests", listsMoreIn(true)),
          breaks(
              POLICY,
              "allowed_parameters checks on the individual values in a list",
              policy(PolicyText::listsAllowedValues)),
          breaks(POLICY, "ignoring control_group", policy(text -> text.hasBlock("control_group"))),
          breaks(PKI_ROLE, "'*' in identity template values", ProductOptions::hasPkiTemplate),
          breaks(SSH, "',' and '*' in identity template values", ProductOptions::hasSshTemplate),
          breaks(
              DATABASE,
              "tls_ca, tls_certificate and private_key of PostgreSQL",
              ProductOptions::hasPostgresTls));

  public static final List<Option> OF_OPENBAO =
      List.of(
          widens(APPROLE, "token_strictly_bind_ip"),
          widens(CERT, "token_strictly_bind_ip"),
          widens(JWT, "token_strictly_bind_ip"),
          widens(KUBERNETES, "token_strictly_bind_ip"),
          widens(USERPASS, "token_strictly_bind_ip"),
          widens(
              OIDC_CLIENT,
              "authorization_code=false",
              json -> Json.flag(json, "authorization_code").equals(Optional.of(false))),
          widens(PKI_ROLE, "allowed_ip_sans_cidr"),
          widens(PKI_ROLE, "not_after_bound", isSet("not_after_bound", "permit")),
          widens(PKI_ROLE, "not_before_bound", isSet("not_before_bound", "permit")),
          widensIfFalse(
              PKI_ROLE,
              "allow_globs_in_identity_templates",
              "allow_globs_in_identity_templates",
              ProductOptions::hasPkiTemplate),
          widensIfFalse(
              SSH,
              "allow_commas_in_identity_templates",
              "allow_commas_in_identity_templates",
              ProductOptions::hasSshTemplate),
          widensIfFalse(
              SSH,
              "allow_wildcards_in_identity_templates",
              "allow_wildcards_in_identity_templates",
              ProductOptions::hasSshTemplate),
          widensIfFalse(
              POLICY,
              "allow_slashes_in_identity_templates",
              "AllowSlashesInIdentityTemplates",
              policy(PolicyText::hasTemplate)),
          widensIfFalse(
              POLICY,
              "allow_wildcards_in_identity_templates",
              "AllowWildcardsInIdentityTemplates",
              policy(PolicyText::hasTemplate)),
          widens(POLICY, "expiration", isSet("Expiration")),
          breaks(POLICY, "cas_required", isSet("CASRequired")),
          breaks(JWT, "callback_mode", isSet("callback_mode", "client")),
          breaks(JWT, "oauth2_metadata"),
          breaks(JWT, "token_policies_template_claims"),
          breaks(JWT_CONFIG, "override_allowed_server_names"),
          breaks(OIDC_CLIENT, "client_credentials"),
          breaks(PKI_ROLE, "not_before"),
          breaks(CRL, "allow_expired_cert_revocation"),
          breaks(TIDY, "revoked_safety_buffer"),
          breaks(TIDY, "tidy_invalid_certs"),
          breaks(KV, "metadata_cas_required"),
          breaks(CORS, "allow_credentials"),
          // The following differences don't appear in the servers' API schemas.
          widens(POLICY, "control_group", policy(text -> text.hasBlock("control_group"))),
          widens(
              POLICY,
              "OpenBao's stricter allowed_parameters check for list values",
              policy(PolicyText::listsAllowedValues)),
          widens(POLICY, "OpenBao's wildcard matching for LIST requests", listsMoreIn(false)),
          widens(TRANSIT, "soft-delete", isSet("soft_deleted")));

  private ProductOptions() {}

  /**
   * A kind of storage entry that can contain product-specific options, such as the roles of PKI
   * engines.
   *
   * @param type the type of the mounts that have such entries
   * @param key the entries' storage key or prefix, relative to the mount
   * @param path the corresponding API path, relative to the mount
   */
  public record EntryKind(String type, String key, String path) {
    boolean contains(MountEntry entry) {
      // The oidc auth method is jwt under another name, so it has the same options.
      boolean hasType =
          entry.mount().typeWithoutNsPrefix().replaceFirst("^oidc$", "jwt").equals(type);
      // The type kubernetes is both an auth method and a secrets engine. Only the auth method has
      // options in this table.
      return hasType
          && (entry.mount().isAuthMethod() || !type.equals("kubernetes"))
          && (key.endsWith("/") ? entry.name().startsWith(key) : entry.name().equals(key));
    }
  }

  /**
   * An option that only Vault or only OpenBao has.
   *
   * @param entryKind the kind of storage entry that contains the option
   * @param widensAccess true if losing the option grants more access, false if it makes something
   *     stop working
   * @param isUsed tests whether a stored entry uses the option
   */
  public record Option(
      EntryKind entryKind, String name, boolean widensAccess, Predicate<JsonObject> isUsed) {}

  /**
   * Returns the options that a stored entry uses and the target product doesn't have.
   *
   * @param openBao true if the target product is OpenBao, false if it is Vault
   */
  public static List<Option> lostIn(boolean openBao, EntryKind entryKind, JsonObject stored) {
    return of(!openBao).stream()
        .filter(option -> option.entryKind().equals(entryKind) && option.isUsed().test(stored))
        .toList();
  }

  /**
   * Returns the kind of a storage entry, or nothing if such entries have no options that the target
   * product lacks.
   */
  public static Optional<EntryKind> entryKindOf(boolean toOpenBao, MountEntry entry) {
    return of(!toOpenBao).stream()
        .map(Option::entryKind)
        .filter(entryKind -> entryKind.contains(entry))
        .findFirst();
  }

  private static List<Option> of(boolean openBao) {
    return openBao ? OF_OPENBAO : OF_VAULT;
  }

  private static Option widens(EntryKind entryKind, String name) {
    return widens(entryKind, name, isSet(name));
  }

  private static Option widens(EntryKind entryKind, String name, Predicate<JsonObject> isUsed) {
    return new Option(entryKind, name, true, isUsed);
  }

  private static Option breaks(EntryKind entryKind, String name) {
    return breaks(entryKind, name, isSet(name));
  }

  private static Option breaks(EntryKind entryKind, String name, Predicate<JsonObject> isUsed) {
    return new Option(entryKind, name, false, isUsed);
  }

  /**
   * Returns an option that restricts access while it is false, so that access widens in the product
   * that lacks it.
   *
   * @param field the option's name in storage
   * @param matters tests whether a stored entry is affected by the option at all
   */
  private static Option widensIfFalse(
      EntryKind entryKind, String name, String field, Predicate<JsonObject> matters) {
    return widens(entryKind, name + "=false", matters.and(isSet(field).negate()));
  }

  /**
   * Returns a predicate that tests whether a field is set in a stored entry.
   *
   * @param neutral the values that count as unset, because with them the option does what the other
   *     product always does
   */
  private static Predicate<JsonObject> isSet(String field, String... neutral) {
    return json ->
        FieldRules.isSet(json.get(field))
            && Json.text(json, field).filter(List.of(neutral)::contains).isEmpty();
  }

  private static long number(JsonObject json, String field) {
    return Json.wholeNumber(json, field).orElse(0L);
  }

  private static Predicate<JsonObject> policy(Predicate<PolicyText> test) {
    return json -> test.test(PolicyText.of(json));
  }

  private static Predicate<JsonObject> listsMoreIn(boolean openBao) {
    return policy(text -> ListingRules.allowMoreIn(openBao, text));
  }

  private static boolean hasPkiTemplate(JsonObject role) {
    return isSet("allowed_domains_template").or(isSet("allowed_uri_sans_template")).test(role);
  }

  private static boolean hasSshTemplate(JsonObject role) {
    return isSet("allowed_users_template").or(isSet("allowed_domains_template")).test(role);
  }

  private static boolean hasPostgresTls(JsonObject connection) {
    return Json.text(connection, "plugin_name").equals(Optional.of("postgresql-database-plugin"))
        && isSet("tls_ca")
            .or(isSet("tls_certificate"))
            .or(isSet("private_key"))
            .test(Json.objectOrEmpty(connection, "connection_details"));
  }
}
