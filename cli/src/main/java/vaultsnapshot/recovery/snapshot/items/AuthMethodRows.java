package vaultsnapshot.recovery.snapshot.items;

import static java.util.Map.entry;
import static vaultsnapshot.recovery.snapshot.items.ItemTable.BOOKKEEPING_CATEGORY;
import static vaultsnapshot.recovery.snapshot.items.RecordType.json;
import static vaultsnapshot.recovery.snapshot.items.RecordType.jsonWithTokenSettings;
import static vaultsnapshot.recovery.snapshot.items.RecordType.routine;
import static vaultsnapshot.recovery.snapshot.items.RecordType.row;
import static vaultsnapshot.recovery.snapshot.items.RecordType.settings;

import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.mounts.AuthMethodKind;

/**
 * The {@link ItemTable} rows for built-in auth methods. A row has a regex for the storage key, and
 * a template for the API path, in which {@code $0} is the whole key. {@code json} is an item,
 * {@code settings} a configuration with defaults, and {@code routine} is only counted, under a
 * category. Diffs and plans hide values unless a call such as {@code showing} or {@code
 * jsonWithTokenSettings} allows them. Field names are separated by spaces. {@code
 * withCredentialFor} takes a credential's fields, and then those of the account that it is valid
 * for. {@link EngineRows} explains the rest of the format.
 */
final class AuthMethodRows {
  private AuthMethodRows() {}

  static Map<String, List<RecordType>> all() {
    return Map.ofEntries(
        entry("auth/approle", appRole()),
        entry(
            "auth/userpass",
            List.of(
                jsonWithTokenSettings("user/(.+)", "users/$1")
                    .withCredentials("Password PasswordHash"))),
        entry("auth/jwt", jwt()),
        entry("auth/oidc", jwt()),
        entry(
            "auth/kubernetes",
            List.of(
                jsonWithTokenSettings("role/.+", "$0")
                    .showing("bound_service_account_names bound_service_account_namespaces"),
                json("config", "$0").withCredentialFor("token_reviewer_jwt", "host"))),
        entry(
            "auth/cert",
            List.of(
                jsonWithTokenSettings("cert/(.+)", "certs/$1").showing("AllowedCommonNames"),
                json("crls/.+", "$0").withDownloadedFields("serials cdp.valid_until", "cdp.url"),
                settings("config", "$0"))),
        entry("auth/ldap", List.of(usersAndGroups(), ldapConfig("config"))),
        entry(
            "auth/kerberos",
            List.of(
                usersAndGroups(),
                json("config", "$0").withCredentialFor("keytab", "service_account"),
                ldapConfig("config/ldap"))),
        entry(
            "auth/okta",
            List.of(
                usersAndGroups(),
                jsonWithTokenSettings("config", "$0")
                    .withCredentialFor("token", "organization base_url"))),
        entry(
            "auth/radius",
            List.of(
                usersAndGroups(),
                jsonWithTokenSettings("config", "$0").withCredentialFor("secret", "host port"))),
        entry(
            "auth/github",
            List.of(
                jsonWithTokenSettings("config", "$0").showing("organization"),
                json("struct/(map/(?:teams|users)/.+)", "$1")
                    .showing(AuthMethodKind.GITHUB_POLICY_FIELD))),
        entry("auth/aws", aws()),
        entry("auth/alicloud", List.of(jsonWithTokenSettings("role/.+", "$0"))),
        entry(
            "auth/azure",
            List.of(
                json("config", "$0")
                    .withCredentialFor("client_secret", "client_id tenant_id")
                    .withRotatedFields(EngineRows.AZURE_ROTATED_FIELDS),
                jsonWithTokenSettings("role/.+", "$0"))),
        entry(
            "auth/gcp",
            List.of(
                json("config", "$0").withCredentials("credentials"),
                jsonWithTokenSettings("role/.+", "$0")
                    .withCredentials("role_id")
                    .withRecreationDetector(RecreationDetector.ifFieldChanges("role_id")))),
        entry("auth/cf", cloudFoundry()),
        entry("auth/pcf", cloudFoundry()),
        entry("auth/oci", List.of(json("config", "$0"), jsonWithTokenSettings("role/.+", "$0"))));
  }

  private static List<RecordType> appRole() {
    return List.of(
        jsonWithTokenSettings(RecordFormat.APP_ROLE, "role/.+", "$0")
            .showing("bind_secret_id secret_id_num_uses secret_id_bound_cidrs")
            .showingDurations("secret_id_ttl")
            .withCredentials("role_id hmac_key")
            // Ignore secret_id_prefix, because the server fills it in when it first reads the role.
            .notComparing("secret_id_prefix")
            // Unlike the role ID, hmac_key can't be set through the API, so a new value means a
            // recreated role.
            .withRecreationDetector(RecreationDetector.ifFieldChanges("hmac_key")),
        // The role's name, which completes the path, is in the record's content.
        row(RecordFormat.ROLE_ID, "role_id/.+", "role/"),
        row(RecordFormat.SECRET_ID, "secret_id(_local)?/[^/]+/[^/]+", "$0"),
        row(RecordFormat.SECRET_ID_ACCESSOR, "accessor(_local)?/.+", "$0"),
        row(RecordFormat.SALT_OR_KEY, "salt", "$0"));
  }

  private static List<RecordType> jwt() {
    return List.of(
        jsonWithTokenSettings("(?:cel/)?role/.+", "$0")
            .showing("role_type user_claim groups_claim bound_audiences bound_subject")
            // Treat a missing callback_mode as "client", because OpenBao stores that default when
            // it first reads an older role.
            .withDefaults(Json.of("callback_mode", "client")),
        json("config", "$0")
            .showing("default_role")
            .withCredentialFor("oidc_client_secret", "oidc_client_id oidc_discovery_url"));
  }

  private static RecordType usersAndGroups() {
    return json("(user|group)/(.+)", "$1s/$2").showing("Policies Groups");
  }

  private static RecordType ldapConfig(String storageKey) {
    return jsonWithTokenSettings(storageKey, "$0")
        .withCredentialFor("bindpass", "binddn url")
        .withCredentialFor("ClientTLSKey", "ClientTLSCert");
  }

  private static List<RecordType> aws() {
    return List.of(
        routine("(whitelist|accesslist)/identity/.*", "tokens"),
        routine("config/version", BOOKKEEPING_CATEGORY),
        json("blacklist/roletag/(.+)", "roletag-denylist/$1")
            .withExpiry(ExpiryRule.fromField("expiration_time")),
        jsonWithTokenSettings("role/.+", "$0")
            .showing("auth_type bound_iam_principal_arn_list")
            .withCredentials("role_id hmac_key")
            .withRecreationDetector(RecreationDetector.ifFieldChanges("role_id")),
        json("config/client", "$0")
            .withCredentialFor("access_key secret_key", "endpoint iam_endpoint sts_endpoint"),
        json("config/(certificate|sts)/.+", "$0"),
        settings("config/(identity|tidy/.+)", "$0"));
  }

  private static List<RecordType> cloudFoundry() {
    return List.of(
        json("config", "$0")
            .withCredentialFor("cf_password", "cf_username cf_api_addr")
            .withCredentialFor("cf_client_secret", "cf_client_id cf_api_addr")
            .withCredentialFor("pcf_password", "pcf_username pcf_api_addr")
            .withCredentialFor("cf_api_mutual_tls_key", "cf_api_mutual_tls_certificate"),
        jsonWithTokenSettings("roles/.+", "$0"));
  }
}
