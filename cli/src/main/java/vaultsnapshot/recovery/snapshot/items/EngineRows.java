package vaultsnapshot.recovery.snapshot.items;

import static java.util.Map.entry;
import static vaultsnapshot.recovery.snapshot.items.ItemTable.BOOKKEEPING_CATEGORY;
import static vaultsnapshot.recovery.snapshot.items.RecordType.json;
import static vaultsnapshot.recovery.snapshot.items.RecordType.routine;
import static vaultsnapshot.recovery.snapshot.items.RecordType.row;
import static vaultsnapshot.recovery.snapshot.items.RecordType.settings;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * The {@link ItemTable} rows for the built-in secrets engines, by {@link ItemTable#mountKindOf}.
 *
 * <p>A row has a regex for the storage key below the mount, and a template for the API path, in
 * which {@code $0} is that whole key. The first row that matches wins. Field names are separated by
 * spaces, and a repeated call adds more. Diffs and plans hide values unless a call such as {@code
 * showing} allows them. Credentials are what clients or external systems depend on, including the
 * counters of key versions. {@code withCredentialFor} takes a credential and the account that it is
 * valid for. {@code withKeyMaterial} marks a cryptographic key. {@link RecordType} explains the
 * other calls.
 */
final class EngineRows {
  /** The fields that change when an Azure engine or auth method rotates its root credentials. */
  static final String AZURE_ROTATED_FIELDS =
      "client_secret_key_id new_client_secret new_client_secret_key_id new_client_secret_created new_client_secret_expiration_date root_password_expiration_date";

  /** A connection's user and server. Each plugin has its own field name for the address. */
  private static final String DATABASE_ACCOUNT_FIELDS =
      "connection_details.username connection_details.connection_url connection_details.url connection_details.host connection_details.hosts connection_details.port";

  private static final JsonObject KV_DEFAULTS = Json.of("delete_version_after", "0s");

  /**
   * The row for the check-outs and passwords of the service accounts in an LDAP or Active Directory
   * library. They count as routine records, because each check-in rotates the password. {@link
   * StalePasswords} handles them when a library is recovered.
   */
  private static final RecordType LIBRARY_ACCOUNTS_ROW =
      routine("(checkout|password)/.+", "library check-outs");

  private EngineRows() {}

  static Map<String, List<RecordType>> all() {
    return Map.ofEntries(
        entry(Mount.KV_V1, List.of(row(RecordFormat.KV_V1_SECRET, ".+", "$0"))),
        entry(Mount.KV_V2, versionedKv()),
        entry("transit", transit()),
        entry("pki", pki()),
        entry("ssh", ssh()),
        entry(
            "totp",
            List.of(
                json("key/(.+)", "keys/$1")
                    .showing("period digits skew")
                    .withCredentials("key")
                    .withRecreationDetector(RecreationDetector.ifFieldChanges("key"))
                    .withKeyMaterial())),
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
                    .withCredentialFor("client_secret", "client_id tenant_id")
                    .withRotatedFields(AZURE_ROTATED_FIELDS),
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
                json("keys/.+", "$0").withExternalCallOnRead())),
        entry(
            "consul",
            List.of(
                consulOrNomadAccess(),
                json("policy/(.+)", "roles/$1").showing("policies consul_roles"))),
        entry(
            "nomad",
            List.of(
                consulOrNomadAccess(),
                settings("config/lease", "$0").showingDurations("ttl max_ttl"),
                json("role/.+", "$0").showing("policies type global"))),
        entry(
            "kubernetes",
            List.of(
                json("config", "$0").withCredentialFor("service_account_jwt", "kubernetes_host"),
                json("roles/.+", "$0")
                    .showing("allowed_kubernetes_namespaces service_account_name"))),
        entry(
            "mongodbatlas",
            List.of(
                json("config", "$0").withCredentials("public_key private_key"),
                json("roles/.+", "$0").showing("roles"))),
        entry(
            "rabbitmq",
            List.of(
                json("config/connection", "$0")
                    .withCredentialFor("password", "username connection_uri"),
                settings("config/lease", "$0").showingDurations("ttl max_ttl"),
                json("role/(.+)", "roles/$1"))),
        entry(
            "terraform",
            List.of(
                json("config", "$0").withCredentialFor("token", "address"),
                json("role/.+", "$0").withCredentials("token token_id"))));
  }

  private static RecordType consulOrNomadAccess() {
    return json("config/access", "$0")
        .withCredentialFor("token", "address")
        .withCredentialFor("client_key", "client_cert");
  }

  private static List<RecordType> versionedKv() {
    return List.of(
        // The template is empty, because only the record's content has the secret's path.
        row(RecordFormat.KV_METADATA, "[^/]+/metadata/.+", "")
            .showing("version oldest_version deleted_versions destroyed_versions")
            .showing("max_versions cas_required delete_version_after")
            .notComparing("stored_versions")
            .withRecreationDetector(RecreationDetector.ifFieldChanges("created_time")),
        row(RecordFormat.KV_VERSION, "[^/]+/versions/.+", "$0"),
        row(RecordFormat.KV_SETTINGS, "[^/]+/config", "config")
            .showing("max_versions cas_required delete_version_after")
            .withDefaults(KV_DEFAULTS),
        row(RecordFormat.SALT_OR_KEY, "[^/]+/(salt|(archive|policy)/metadata)", "$0"),
        routine("[^/]+/upgrading", BOOKKEEPING_CATEGORY));
  }

  private static List<RecordType> transit() {
    return List.of(
        json("policy/(.+)", "keys/$1")
            .showing("latest_version min_available_version min_decryption_version")
            .showing("min_encryption_version deletion_allowed exportable soft_deleted")
            .showing("allow_plaintext_backup")
            .showingDurations("auto_rotate_period")
            // The version counters count as credentials, because ciphertexts depend on them.
            .withCredentials("keys latest_version min_available_version")
            .withRotatedFields("archive_version archive_min_version")
            .notComparing("backup_info restore_info")
            .ignoringUnsetFieldsIn("keys")
            .withRecreationDetector(RecreationDetector::isTransitKeyRecreated)
            .withKeyMaterial(),
        row(RecordFormat.SECONDARY_RECORD, "archive/(.+)", "keys/$1"),
        row(RecordFormat.SALT_OR_KEY, "import/.*", "$0"),
        settings("config/keys", "$0").showing("disable_upsert"),
        settings("config/cache", "cache-config").showing("size"));
  }

  private static List<RecordType> pki() {
    return List.of(
        routine(
            "(certs|cert-metadata|acme/(accounts|account-thumbprints|validations|eab))/.*",
            "certificates"),
        routine("((unified-)?(crls|delta-wal)/.*|crl|delta-crl)", "revocation lists"),
        routine("(cross-revocation-queue|unified-revocation)/.*", "revocation lists"),
        routine(
            "config/(legacyMigrationBundleLog|auto-tidy-last-run|ca_bundle\\.bak)",
            BOOKKEEPING_CATEGORY),
        json("revoked/(.+)", "cert/$1")
            .notComparing("issuer_id")
            .withExpiry(ExpiryRule.fromCertificate("certificate_bytes"))
            .markedAsRevocation(),
        json("role/(.+)", "roles/$1")
            .showing("allowed_domains_list allow_any_name allow_subdomains allow_localhost")
            .showing("allow_bare_domains allow_glob_domains key_type key_bits issuer")
            .showingDurations("ttl_duration max_ttl_duration")
            // Treat missing bounds as "permit", because OpenBao stores those defaults when it first
            // uses an older role.
            .withDefaults(Json.of("not_before_bound", "permit", "not_after_bound", "permit")),
        json("cel/role/(.+)", "cel/roles/$1"),
        row(RecordFormat.JSON_BY_ID, "config/(issuer/.+)", "$1")
            .showing("name revoked")
            .withExpiry(ExpiryRule.fromCertificate("certificate"))
            .notComparing("id last_modified ca_chain version")
            .withKeyMaterial(),
        row(RecordFormat.JSON_BY_ID, "config/(key/.+)", "$1")
            .showing("name")
            .withCredentials("private_key")
            .notComparing("id")
            .withKeyMaterial(),
        settings("urls", "config/urls"),
        settings("config/crl", "$0")
            .showing("expiry disable auto_rebuild")
            .notComparing("version")
            .withDefaults(
                Json.of(
                    "expiry", "72h",
                    "ocsp_expiry", "12h",
                    "auto_rebuild_grace_period", "12h",
                    "delta_rebuild_interval", "15m",
                    "max_crl_entries", 100_000)),
        settings("config/(auto-tidy|issuers|keys|cluster|acme)", "$0").showing("default enabled"));
  }

  private static List<RecordType> ssh() {
    return List.of(
        routine("otp/.*", "leases"),
        routine("config/migrationLog", BOOKKEEPING_CATEGORY),
        row(RecordFormat.SALT_OR_KEY, "salt", "$0"),
        json("roles/.+", "$0")
            .showing("key_type allowed_users default_user allowed_domains ttl max_ttl"),
        json("config/ca_private_key", "config/ca")
            .withCredentials("key")
            .withRecreationDetector(RecreationDetector.ifFieldChanges("key")),
        row(RecordFormat.SECONDARY_RECORD, "config/ca_public_key", "config/ca"),
        row(RecordFormat.JSON_BY_ID, "config/(issuer/.+)", "$1")
            .showing("name")
            .withCredentials("private_key public_key")
            .notComparing("id")
            .withKeyMaterial(),
        settings("config/(issuers|zeroaddress)", "$0").showing("default roles"));
  }

  private static List<RecordType> database() {
    return List.of(
        json("config/.+", "$0")
            .showing("plugin_name allowed_roles password_policy")
            .withFreeFormMap("connection_details")
            .withCredentialFor("connection_details.password", DATABASE_ACCOUNT_FIELDS)
            .withCredentialFor(
                "connection_details.private_key",
                DATABASE_ACCOUNT_FIELDS + " connection_details.tls_certificate"),
        json("role/(.+)", "roles/$1")
            .showing("db_name")
            .showingDurations("default_ttl max_ttl")
            .ignoringUnsetFieldsIn("statements")
            .notComparing("name"),
        staticRole("static-roles/$1")
            .showing("db_name static_account.rotation_schedule")
            .withRotatedFields("static_account.private_key")
            .ignoringUnsetFieldsIn("statements")
            .notComparing("name static_account.schedule"));
  }

  /** Rotated fields are all that a rotation changes, including its times. They aren't compared. */
  private static RecordType staticRole(String pathTemplate) {
    return json("static-role/(.+)", pathTemplate)
        .showing("static_account.username")
        .showingDurations("static_account.rotation_period")
        .withCredentialFor(
            "static_account.password", "static_account.username static_account.dn db_name")
        .notComparing(StalePasswords.NEEDS_ROTATION_FIELD)
        .withRotatedFields("static_account.password static_account.last_password")
        .withRotatedFields("static_account.last_vault_rotation static_account.next_vault_rotation");
  }

  private static List<RecordType> ldap() {
    return List.of(
        json("config", "$0")
            .withCredentialFor("LDAP.bindpass", "LDAP.binddn LDAP.url")
            .withCredentialFor("LDAP.ClientTLSKey", "LDAP.ClientTLSCert")
            .withRotatedFields("LDAP.last_bind_password LDAP.last_bind_password_rotation"),
        json("role/.+", "$0"),
        staticRole("$0"),
        json("library/.+", "$0"),
        LIBRARY_ACCOUNTS_ROW);
  }

  private static List<RecordType> activeDirectory() {
    return List.of(
        json("config", "$0")
            .withCredentialFor("ADConf.bindpass", "ADConf.binddn ADConf.url")
            .withCredentialFor("ADConf.ClientTLSKey", "ADConf.ClientTLSCert")
            .withRotatedFields("ADConf.last_bind_password ADConf.last_bind_password_rotation"),
        json("roles/(.+)", "$0")
            .withRotatedFields("last_vault_rotation password_last_set")
            .withExtraRecord("creds/$1")
            .withExternalCallOnRead(),
        RecordType.rotatedPassword("creds/.+"),
        json("library/.+", "$0"),
        LIBRARY_ACCOUNTS_ROW);
  }

  private static List<RecordType> aws() {
    return List.of(
        json("config/root", "$0")
            .showing("region")
            // A rotation replaces both the access key ID and the secret key, so access_key counts
            // as a credential and not as a username.
            .withCredentialFor("access_key secret_key", "iam_endpoint sts_endpoint"),
        settings("config/lease", "$0").showingDurations("Lease LeaseMax"),
        json("role/(.+)", "roles/$1").showing("credential_types policy_arns role_arns iam_groups"),
        json("static-roles/(.+)", "$0").withExtraRecord("static-creds/$1"),
        RecordType.rotatedPassword("static-creds/.+"));
  }
}
