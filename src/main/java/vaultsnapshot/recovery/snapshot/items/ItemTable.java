package vaultsnapshot.recovery.snapshot.items;

import static java.util.Map.entry;
import static vaultsnapshot.recovery.snapshot.items.RecordType.row;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;

/**
 * Says which records form an item, which of its fields may be shown, and which are credentials.
 *
 * <p>A row such as {@code json("role/(.+)", "roles/$1")} has the record's name in the storage and
 * the item's path in the API. {@link RecordType} explains what you can add to it. A row is all that
 * {@code diff} and {@code recover} need. An engine without rows counts as a plugin, all of whose
 * records can come back. Once it has rows, only their records can, so list all of its items.
 *
 * <p>People paste shown values into tickets. So show no address, statement, description or
 * metadata: each can contain a password.
 */
public final class ItemTable {
  /** The noise of records that servers keep for their own work. */
  public static final String BOOKKEEPING = "bookkeeping";

  /** The engine of the records that lie outside all engines. */
  static final String NO_ENGINE = "";

  public static final RecordType UNKNOWN = row(Form.UNKNOWN, ".*", "$0");
  static final RecordType LOCKED = row(Form.LOCKED, ".*", "/");
  static final RecordType TUNING =
      row(Form.TUNING, "", "")
          .shows("options.version config.listing_visibility plugin_version")
          .showsDurations("config.default_lease_ttl config.max_lease_ttl")
          .ignores("path tainted running_plugin_version running_sha256 mount_state namespace_id");

  /** In these login methods, an alias has a person's or service's name. In AppRole, the role ID. */
  static final Set<String> SHOWN_ALIASES =
      Set.of("userpass", "ldap", "jwt", "oidc", "cert", "kubernetes", "github", "okta", "radius");

  private static final List<RecordType> JWT =
      List.of(
          login(Form.JSON, "(?:cel/)?role/.+", "$0")
              .shows("role_type user_claim groups_claim bound_audiences bound_subject"),
          json("config", "config").shows("default_role").withCredentials("oidc_client_secret"));

  /** The rows of each type of engine. The first one that matches counts. */
  private static final Map<String, List<RecordType>> ROWS =
      Map.ofEntries(
          entry(
              NO_ENGINE,
              List.of(
                  row(Form.MOUNTS, "core/(local-)?(mounts|auth)(/.*)?", "").shows("path tainted"),
                  row(Form.AUDIT_DEVICES, "core/(local-)?audit(/.*)?", "/sys/audit/")
                      .shows("type")
                      .ignores("uuid accessor backend_aware_uuid namespace_id"),
                  row(Form.NAMESPACE, "core/namespaces/.+", "/sys/namespaces/")
                      .shows("tainted locked manually_sealed")
                      .withCredentials("unlock_key"),
                  // Their names contain role IDs.
                  noise("core/login/.*", "lockouts"),
                  noise("pki-certificate-counts/.*", "counters"),
                  // The keyring is written again every few minutes, with a counter.
                  noise(
                      "core/(lock|initialize-lock|(canary-)?keyring|(leader|upgrade)/.*)",
                      BOOKKEEPING),
                  noise("core/raft/(tls|autopilot/state)|audit/[^/]+/salt", BOOKKEEPING),
                  row(
                      Form.SEAL,
                      "core/(hsm/.*|(seal|recovery)-config|recovery-key|shamir-kek|master|root-key)",
                      "$0"),
                  row(Form.CORE, "core/.*", "$0"))),
          entry(
              "system",
              List.of(
                  login(Form.JSON, "token/roles/(.+)", "/auth/token/roles/$1")
                      .shows("allowed_policies disallowed_policies orphan renewable")
                      .shows("allowed_policies_glob disallowed_policies_glob"),
                  row(Form.ENGINE_KEY, "token/salt", "$0"),
                  noise("token/.*", "tokens"),
                  noise("expire/.*", "leases"),
                  noise("(counters|billing)/.*", "counters"),
                  json("policy/(.+)", "policies/acl/$1")
                      .ignores("Version DataVersion Modified Templated"),
                  json("password_policy/(.+)", "policies/password/$1"),
                  row(Form.SETTINGS, "quotas/config", "$0").shows("rate_limit_exempt_paths"),
                  noise("quotas/default_rate_limit_exempt_paths_toggle", BOOKKEEPING),
                  json("quotas/[^/]+/.+", "$0")
                      .shows("rate mount_path namespace_path role")
                      .showsDurations("interval block_interval")
                      .ignores("id"),
                  row(Form.SETTINGS, "config/cors", "$0").shows("enabled allowed_origins"),
                  row(
                      Form.SETTINGS,
                      "audited-headers-config/.*",
                      "config/auditing/request-headers"),
                  row(Form.SETTINGS, "uiconfig", "config/ui/headers"),
                  row(Form.COMPANION, "uiconfig_plaintext", "config/ui/headers"),
                  row(Form.OPAQUE, "login-mfa/method/(.+)", "/identity/mfa/method/$1"),
                  row(
                      Form.NAMED_OPAQUE,
                      "login-mfa/enforcement/(.+)",
                      "/identity/mfa/login-enforcement/$1"))),
          entry("cubbyhole", List.of(noise(".*", "cubbyholes"))),
          entry(
              "identity",
              List.of(
                  row(Form.IDENTITIES, "packer/((group|local-aliases)/)?buckets/.+", "")
                      .shows("name policies disabled type members parent_groups aliases")
                      .withCredentials("mfa_secrets"),
                  noise("oidc_tokens/public_keys/.*", BOOKKEEPING),
                  row(Form.SETTINGS, "oidc_tokens/config/?", "oidc/config"),
                  json("oidc_tokens/named_keys/(.+)", "oidc/key/$1")
                      .shows("signing_algorithm")
                      .showsDurations("rotation_period verification_ttl")
                      .withCredentials("key_ring signing_key next_signing_key next_rotation")
                      .ignores("key_ring signing_key next_signing_key next_rotation"),
                  json("oidc_tokens/roles/(.+)", "oidc/role/$1")
                      .shows("key")
                      .showsDurations("token_ttl")
                      .withCredentials("client_id"),
                  json("oidc_provider/((?:assignment|client|provider|scope)/.+)", "oidc/$1")
                      .shows("assignments key scopes_supported")
                      .showsDurations("id_token_ttl access_token_ttl")
                      .withCredentials("client_id client_secret"))),
          entry(Mount.KV_V1, List.of(row(Form.OPAQUE, ".+", "$0"))),
          entry(
              Mount.KV_V2,
              List.of(
                  row(Form.KV_METADATA, "[^/]+/metadata/.+", "")
                      .shows("version oldest_version deleted_versions destroyed_versions")
                      .shows("max_versions cas_required delete_version_after")
                      .ignores("stored_versions"),
                  row(Form.KV_VERSION, "[^/]+/versions/.+", "$0"),
                  row(Form.KV_SETTINGS, "[^/]+/config", "config")
                      .shows("max_versions cas_required delete_version_after"),
                  row(Form.ENGINE_KEY, "[^/]+/(salt|(archive|policy)/metadata)", "$0"),
                  noise("[^/]+/upgrading", BOOKKEEPING))),
          entry(
              "transit",
              List.of(
                  json("policy/(.+)", "keys/$1")
                      .shows("latest_version min_available_version min_decryption_version")
                      .shows("min_encryption_version deletion_allowed exportable soft_deleted")
                      .shows("allow_plaintext_backup")
                      .showsDurations("auto_rotate_period")
                      .withCredentials("keys latest_version min_available_version")
                      .withCredentials("archive_version archive_min_version")
                      .ignores("archive_version archive_min_version backup_info restore_info"),
                  row(Form.COMPANION, "archive/(.+)", "keys/$1"),
                  row(Form.ENGINE_KEY, "import/.*", "$0"),
                  row(Form.SETTINGS, "config/keys", "$0").shows("disable_upsert"))),
          entry(
              "pki",
              List.of(
                  noise(
                      "(certs|cert-metadata|acme/accounts|acme/account-thumbprints|acme/validations)/.*",
                      "certificates"),
                  noise("((unified-)?(crls|delta-wal)/.*|crl|delta-crl)", "revocation lists"),
                  noise("config/(legacyMigrationBundleLog|auto-tidy-last-run)", BOOKKEEPING),
                  json("revoked/(.+)", "cert/$1").ignores("issuer_id"),
                  json("role/(.+)", "roles/$1")
                      .shows("allowed_domains_list allow_any_name allow_subdomains allow_localhost")
                      .shows("allow_bare_domains allow_glob_domains key_type key_bits issuer")
                      .showsDurations("ttl_duration max_ttl_duration"),
                  row(Form.NAMED_JSON, "config/(issuer/.+)", "$1")
                      .shows("name revoked")
                      .ignores("last_modified ca_chain version"),
                  row(Form.NAMED_JSON, "config/(key/.+)", "$1")
                      .shows("name")
                      .withCredentials("private_key"),
                  row(Form.SETTINGS, "urls", "config/urls"),
                  row(
                          Form.SETTINGS,
                          "config/auto-tidy|config/(crl|issuers|keys|cluster|acme)",
                          "$0")
                      .shows("default expiry disable auto_rebuild enabled"))),
          entry(
              "ssh",
              List.of(
                  noise("otp/.*", "leases"),
                  noise("config/migrationLog", BOOKKEEPING),
                  row(Form.ENGINE_KEY, "salt", "$0"),
                  json("roles/.+", "$0")
                      .shows("key_type allowed_users default_user allowed_domains ttl max_ttl"),
                  json("config/ca_private_key", "config/ca").withCredentials("key"),
                  row(Form.COMPANION, "config/ca_public_key", "config/ca"),
                  row(Form.NAMED_JSON, "config/(issuer/.+)", "$1")
                      .shows("name")
                      .withCredentials("private_key public_key"),
                  row(Form.SETTINGS, "config/issuers", "$0").shows("default"))),
          entry(
              "totp",
              List.of(
                  json("key/(.+)", "keys/$1").shows("period digits skew").withCredentials("key"))),
          entry(
              "database",
              List.of(
                  json("config/.+", "$0")
                      .shows("plugin_name allowed_roles password_policy")
                      .withCredentials("connection_details.username connection_details.password")
                      .withCredentials("connection_details.private_key"),
                  json("role/(.+)", "roles/$1")
                      .shows("db_name")
                      .showsDurations("default_ttl max_ttl")
                      .ignores("name"),
                  json("static-role/(.+)", "static-roles/$1")
                      .shows("db_name static_account.username static_account.rotation_schedule")
                      .showsDurations("static_account.rotation_period")
                      .withCredentials("static_account.password static_account.private_key")
                      .ignores("static_account.password static_account.private_key name")
                      .ignores("static_account.last_vault_rotation static_account.schedule")
                      .ignores("static_account.next_vault_rotation"))),
          entry(
              "auth/approle",
              List.of(
                  login(Form.APP_ROLE, "role/.+", "$0")
                      .shows("bind_secret_id secret_id_num_uses secret_id_bound_cidrs")
                      .showsDurations("secret_id_ttl")
                      .withCredentials("role_id hmac_key"),
                  row(Form.ROLE_ID, "role_id/.+", "role/"),
                  row(Form.SECRET_ID, "secret_id(_local)?/[^/]+/[^/]+", "$0"),
                  row(Form.SECRET_ID_ACCESSOR, "accessor(_local)?/.+", "$0"),
                  row(Form.ENGINE_KEY, "salt", "$0"))),
          entry(
              "auth/userpass",
              List.of(
                  login(Form.JSON, "user/(.+)", "users/$1")
                      .withCredentials("Password PasswordHash"))),
          entry("auth/jwt", JWT),
          entry("auth/oidc", JWT),
          entry(
              "auth/kubernetes",
              List.of(
                  login(Form.JSON, "role/.+", "$0")
                      .shows("bound_service_account_names bound_service_account_namespaces"),
                  json("config", "$0").withCredentials("token_reviewer_jwt"))),
          entry(
              "auth/cert",
              List.of(
                  login(Form.JSON, "cert/(.+)", "certs/$1").shows("AllowedCommonNames"),
                  row(Form.SETTINGS, "config", "$0"))),
          entry(
              "auth/ldap",
              List.of(
                  json("(user|group)/(.+)", "$1s/$2").shows("Policies Groups"),
                  login(Form.JSON, "config", "$0").withCredentials("bindpass ClientTLSKey"))),
          entry(
              "auth/aws",
              List.of(
                  noise("(whitelist|accesslist)/identity/.*", "tokens"),
                  noise("config/version", BOOKKEEPING),
                  login(Form.JSON, "role/.+", "$0")
                      .shows("auth_type bound_iam_principal_arn_list")
                      .withCredentials("role_id hmac_key"),
                  json("config/client", "$0").withCredentials("access_key secret_key"))));

  /** All engines except KV v1 keep their unfinished work here. */
  private static final RecordType UNFINISHED_WORK = noise("wal/[0-9a-f-]{36}", BOOKKEEPING);

  /** The API's names of fields that are stored with other names. */
  private static final Map<String, String> API_NAMES =
      Map.of(
          "PasswordHash", "password",
          "Raw", "policy",
          "allowed_domains_list", "allowed_domains",
          "ttl_duration", "ttl",
          "max_ttl_duration", "max_ttl",
          "bound_iam_principal_arn_list", "bound_iam_principal_arn");

  private ItemTable() {}

  /**
   * Returns the row of a record.
   *
   * @param engine such as {@code KV v2}, {@code pki} or {@code auth/ldap}
   * @param name the record's name below the engine's folder
   */
  static RecordType find(String engine, String name) {
    for (RecordType row : ROWS.getOrDefault(engine, List.of())) {
      if (row.names().matcher(name).matches()) {
        return row;
      }
    }
    return UNFINISHED_WORK.names().matcher(name).matches() ? UNFINISHED_WORK : UNKNOWN;
  }

  /** Returns whether the table has rows for this type of engine. Other engines count as plugins. */
  static boolean knows(String engine) {
    return ROWS.containsKey(engine);
  }

  /** Returns the settings that both products use while a record doesn't exist, if we know any. */
  public static JsonObject defaultsOf(String name) {
    if (!name.equals("quotas/config")) {
      return Json.of();
    }
    return Json.of(
        "enable_rate_limit_audit_logging",
        false,
        "enable_rate_limit_response_headers",
        false,
        "rate_limit_exempt_paths",
        List.of(
            "sys/generate-recovery-token/attempt",
            "sys/generate-recovery-token/update",
            "sys/generate-root/attempt",
            "sys/generate-root/update",
            "sys/health",
            "sys/seal-status",
            "sys/unseal"));
  }

  /** Returns the name by which people know a stored field. */
  public static String apiName(String field) {
    String name = API_NAMES.getOrDefault(field, field.substring(field.indexOf('.') + 1));
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
  }

  private static RecordType json(String names, String path) {
    return row(Form.JSON, names, path);
  }

  /** Returns a row for a user or role whose logins get tokens. */
  private static RecordType login(Form form, String names, String path) {
    return row(form, names, path)
        .shows("token_policies policies Policies token_bound_cidrs token_num_uses")
        .shows("token_no_default_policy")
        .showsDurations("token_ttl token_max_ttl token_explicit_max_ttl token_period");
  }

  private static RecordType noise(String names, String kind) {
    return row(Form.NOISE, names, kind);
  }
}
