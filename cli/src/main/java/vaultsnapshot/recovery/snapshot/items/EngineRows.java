package vaultsnapshot.recovery.snapshot.items;

import static java.util.Map.entry;
import static vaultsnapshot.recovery.snapshot.items.ItemTable.BOOKKEEPING;
import static vaultsnapshot.recovery.snapshot.items.RecordType.json;
import static vaultsnapshot.recovery.snapshot.items.RecordType.noise;
import static vaultsnapshot.recovery.snapshot.items.RecordType.row;
import static vaultsnapshot.recovery.snapshot.items.RecordType.settings;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;

/**
 * The {@link ItemTable} rows, which map storage records to items, for the secrets engines that
 * Vault and OpenBao have built in.
 */
final class EngineRows {
  /**
   * The fields that an Azure secrets engine or auth method changes when it rotates its root
   * credentials.
   */
  static final String AZURE_ROTATION =
      "client_secret_key_id new_client_secret new_client_secret_key_id new_client_secret_created new_client_secret_expiration_date root_password_expiration_date";

  /**
   * The fields that identify a database connection's user and server. The list has several names
   * for the server's address, because each plugin uses its own.
   */
  private static final String DATABASE_ACCOUNT =
      "connection_details.username connection_details.connection_url connection_details.url connection_details.host connection_details.hosts connection_details.port";

  private static final JsonObject KV_DEFAULTS = Json.of("delete_version_after", "0s");

  /**
   * The row for the check-outs and passwords of the service accounts in an LDAP or Active Directory
   * library. They count as routine records, because each check-in rotates the password. {@link
   * StalePasswords} handles them when a library is recovered.
   */
  private static final RecordType LIBRARY_ACCOUNTS =
      noise("(checkout|password)/.+", "library check-outs");

  private EngineRows() {}

  static Map<String, List<RecordType>> all() {
    return Map.ofEntries(
        entry(Mount.KV_V1, List.of(row(Form.OPAQUE, ".+", "$0"))),
        entry(Mount.KV_V2, versionedKv()),
        entry("transit", transit()),
        entry("pki", pki()),
        entry("ssh", ssh()),
        entry(
            "totp",
            List.of(
                json("key/(.+)", "keys/$1")
                    .shows("period digits skew")
                    .withCredentials("key")
                    .isCreatedAgainIf(Recreation.changes("key"))
                    .holdsKey())),
        entry("database", database()),
        entry("ldap", ldap()),
        entry("openldap", ldap()),
        entry("ad", activeDirectory()),
        entry("aws", aws()),
        entry(
            "alicloud",
            List.of(
                json("config", "$0").withCredentials("access_key secret_key"),
                json("role/.+", "$0"))),
        entry(
            "azure",
            List.of(
                json("config", "$0")
                    .withAccount("client_secret", "client_id tenant_id")
                    .rotates(AZURE_ROTATION),
                json("roles/.+", "$0"))),
        entry(
            "gcp",
            List.of(
                json("config", "$0").withCredentials("CredentialsRaw"),
                // A roleset's service account and key count as credentials, because the engine
                // creates them itself and deletes their predecessors.
                json("roleset/.+", "$0").withCredentials("AccountId TokenGen"),
                json("static-account/.+", "$0").withCredentials("TokenGen"),
                json("impersonated-account/.+", "$0"))),
        entry(
            "gcpkms",
            List.of(
                json("config", "$0").withCredentials("credentials"),
                json("keys/.+", "$0").needsAnotherSystem())),
        entry(
            "consul",
            List.of(agentAccess(), json("policy/(.+)", "roles/$1").shows("policies consul_roles"))),
        entry(
            "nomad",
            List.of(
                agentAccess(),
                settings("config/lease", "$0").showsDurations("ttl max_ttl"),
                json("role/.+", "$0").shows("policies type global"))),
        entry(
            "kubernetes",
            List.of(
                json("config", "$0").withAccount("service_account_jwt", "kubernetes_host"),
                json("roles/.+", "$0")
                    .shows("allowed_kubernetes_namespaces service_account_name"))),
        entry(
            "mongodbatlas",
            List.of(
                json("config", "$0").withCredentials("public_key private_key"),
                json("roles/.+", "$0").shows("roles"))),
        entry(
            "rabbitmq",
            List.of(
                json("config/connection", "$0").withAccount("password", "username connection_uri"),
                settings("config/lease", "$0").showsDurations("ttl max_ttl"),
                json("role/(.+)", "roles/$1"))),
        entry(
            "terraform",
            List.of(
                json("config", "$0").withAccount("token", "address"),
                json("role/.+", "$0").withCredentials("token token_id"))));
  }

  /** Returns the row for {@code config/access} of the Consul and Nomad secrets engines. */
  private static RecordType agentAccess() {
    return json("config/access", "$0")
        .withAccount("token", "address")
        .withAccount("client_key", "client_cert");
  }

  private static List<RecordType> versionedKv() {
    return List.of(
        row(Form.KV_METADATA, "[^/]+/metadata/.+", "")
            .shows("version oldest_version deleted_versions destroyed_versions")
            .shows("max_versions cas_required delete_version_after")
            .ignores("stored_versions")
            .isCreatedAgainIf(Recreation.changes("created_time")),
        row(Form.KV_VERSION, "[^/]+/versions/.+", "$0"),
        row(Form.KV_SETTINGS, "[^/]+/config", "config")
            .shows("max_versions cas_required delete_version_after")
            .withDefaults(KV_DEFAULTS),
        row(Form.ENGINE_KEY, "[^/]+/(salt|(archive|policy)/metadata)", "$0"),
        noise("[^/]+/upgrading", BOOKKEEPING));
  }

  private static List<RecordType> transit() {
    return List.of(
        json("policy/(.+)", "keys/$1")
            .shows("latest_version min_available_version min_decryption_version")
            .shows("min_encryption_version deletion_allowed exportable soft_deleted")
            .shows("allow_plaintext_backup")
            .showsDurations("auto_rotate_period")
            .withCredentials("keys latest_version min_available_version")
            .rotates("archive_version archive_min_version")
            .ignores("backup_info restore_info")
            .nests("keys")
            .isCreatedAgainIf(Recreation::ofTransitKey)
            .holdsKey(),
        row(Form.COMPANION, "archive/(.+)", "keys/$1"),
        row(Form.ENGINE_KEY, "import/.*", "$0"),
        settings("config/keys", "$0").shows("disable_upsert"),
        settings("config/cache", "cache-config").shows("size"));
  }

  private static List<RecordType> pki() {
    return List.of(
        noise(
            "(certs|cert-metadata|acme/(accounts|account-thumbprints|validations|eab))/.*",
            "certificates"),
        noise("((unified-)?(crls|delta-wal)/.*|crl|delta-crl)", "revocation lists"),
        noise("(cross-revocation-queue|unified-revocation)/.*", "revocation lists"),
        noise("config/(legacyMigrationBundleLog|auto-tidy-last-run|ca_bundle\\.bak)", BOOKKEEPING),
        json("revoked/(.+)", "cert/$1")
            .ignores("issuer_id")
            .expires(Expiry.ofCertificate("certificate_bytes"))
            .onlyByName(),
        json("role/(.+)", "roles/$1")
            .shows("allowed_domains_list allow_any_name allow_subdomains allow_localhost")
            .shows("allow_bare_domains allow_glob_domains key_type key_bits issuer")
            .showsDurations("ttl_duration max_ttl_duration")
            // Treat missing bounds as "permit", because OpenBao stores those defaults when it first
            // uses an older role.
            .withDefaults(Json.of("not_before_bound", "permit", "not_after_bound", "permit")),
        json("cel/role/(.+)", "cel/roles/$1"),
        row(Form.NAMED_JSON, "config/(issuer/.+)", "$1")
            .shows("name revoked")
            .expires(Expiry.ofCertificate("certificate"))
            .ignores("id last_modified ca_chain version")
            .holdsKey(),
        row(Form.NAMED_JSON, "config/(key/.+)", "$1")
            .shows("name")
            .withCredentials("private_key")
            .ignores("id")
            .holdsKey(),
        settings("urls", "config/urls"),
        settings("config/crl", "$0")
            .shows("expiry disable auto_rebuild")
            .ignores("version")
            .withDefaults(
                Json.of(
                    "expiry", "72h",
                    "ocsp_expiry", "12h",
                    "auto_rebuild_grace_period", "12h",
                    "delta_rebuild_interval", "15m",
                    "max_crl_entries", 100_000)),
        settings("config/(auto-tidy|issuers|keys|cluster|acme)", "$0").shows("default enabled"));
  }

  private static List<RecordType> ssh() {
    return List.of(
        noise("otp/.*", "leases"),
        noise("config/migrationLog", BOOKKEEPING),
        row(Form.ENGINE_KEY, "salt", "$0"),
        json("roles/.+", "$0")
            .shows("key_type allowed_users default_user allowed_domains ttl max_ttl"),
        json("config/ca_private_key", "config/ca")
            .withCredentials("key")
            .isCreatedAgainIf(Recreation.changes("key")),
        row(Form.COMPANION, "config/ca_public_key", "config/ca"),
        row(Form.NAMED_JSON, "config/(issuer/.+)", "$1")
            .shows("name")
            .withCredentials("private_key public_key")
            .ignores("id")
            .holdsKey(),
        settings("config/(issuers|zeroaddress)", "$0").shows("default roles"));
  }

  private static List<RecordType> database() {
    return List.of(
        json("config/.+", "$0")
            .shows("plugin_name allowed_roles password_policy")
            .hasMap("connection_details")
            .withAccount("connection_details.password", DATABASE_ACCOUNT)
            .withAccount(
                "connection_details.private_key",
                DATABASE_ACCOUNT + " connection_details.tls_certificate"),
        json("role/(.+)", "roles/$1")
            .shows("db_name")
            .showsDurations("default_ttl max_ttl")
            .nests("statements")
            .ignores("name"),
        staticRole("static-roles/$1")
            .shows("db_name static_account.rotation_schedule")
            .rotates("static_account.private_key")
            .nests("statements")
            .ignores("name static_account.schedule"));
  }

  private static RecordType staticRole(String path) {
    return json("static-role/(.+)", path)
        .shows("static_account.username")
        .showsDurations("static_account.rotation_period")
        .withAccount("static_account.password", "static_account.username static_account.dn db_name")
        .ignores(StalePasswords.MARK)
        .rotates("static_account.password static_account.last_password")
        .rotates("static_account.last_vault_rotation static_account.next_vault_rotation");
  }

  private static List<RecordType> ldap() {
    return List.of(
        json("config", "$0")
            .withAccount("LDAP.bindpass", "LDAP.binddn LDAP.url")
            .withAccount("LDAP.ClientTLSKey", "LDAP.ClientTLSCert")
            .rotates("LDAP.last_bind_password LDAP.last_bind_password_rotation"),
        json("role/.+", "$0"),
        staticRole("$0"),
        json("library/.+", "$0"),
        LIBRARY_ACCOUNTS);
  }

  private static List<RecordType> activeDirectory() {
    return List.of(
        json("config", "$0")
            .withAccount("ADConf.bindpass", "ADConf.binddn ADConf.url")
            .withAccount("ADConf.ClientTLSKey", "ADConf.ClientTLSCert")
            .rotates("ADConf.last_bind_password ADConf.last_bind_password_rotation"),
        json("roles/(.+)", "$0")
            .rotates("last_vault_rotation password_last_set")
            .owns("creds/$1")
            .needsAnotherSystem(),
        RecordType.rotatedPassword("creds/.+"),
        json("library/.+", "$0"),
        LIBRARY_ACCOUNTS);
  }

  private static List<RecordType> aws() {
    return List.of(
        json("config/root", "$0")
            .shows("region")
            // A rotation replaces both the access key ID and the secret key, so access_key counts
            // as a credential and not as a username.
            .withAccount("access_key secret_key", "iam_endpoint sts_endpoint"),
        settings("config/lease", "$0").showsDurations("Lease LeaseMax"),
        json("role/(.+)", "roles/$1").shows("credential_types policy_arns role_arns iam_groups"),
        json("static-roles/(.+)", "$0").owns("static-creds/$1"),
        RecordType.rotatedPassword("static-creds/.+"));
  }
}
