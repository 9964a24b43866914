package vaultsnapshot.recovery.snapshot.items;

import static vaultsnapshot.recovery.snapshot.items.RecordType.json;
import static vaultsnapshot.recovery.snapshot.items.RecordType.jsonWithTokenSettings;
import static vaultsnapshot.recovery.snapshot.items.RecordType.routine;
import static vaultsnapshot.recovery.snapshot.items.RecordType.row;
import static vaultsnapshot.recovery.snapshot.items.RecordType.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * A table that maps storage records to items, and says which of an item's fields may be displayed
 * and which are credentials. This class has the rows for core storage, {@code sys/} and {@code
 * identity/}. {@link EngineRows} and {@link AuthMethodRows} have the others.
 *
 * <p>A row such as {@code json("role/(.+)", "roles/$1")} has a regex for the storage key and a
 * template for the API path, both relative to the mount. A template with a leading slash is
 * relative to the namespace, and an empty one leaves the path to the record's content. {@code
 * routine} records are only counted, under a category. {@link RecordType} explains what you can add
 * to a row. A row is all that {@code diff} and {@code recover} need for a new kind of item. A
 * record that matches no row is an item of its own, named after its storage key.
 *
 * <p>{@code showing} lists the fields, separated by spaces, whose values diffs and plans display.
 * People paste those into tickets. So never list an address, a database statement, a description or
 * metadata: each can contain a password.
 */
public final class ItemTable {
  /** The category of routine records that hold the server's internal state. */
  public static final String BOOKKEEPING_CATEGORY = "bookkeeping";

  /** The {@linkplain #mountKindOf mount kind} for records that are outside all mounts. */
  static final String CORE_KIND = "";

  /** The kind of {@code sys/} in Vault, which has one more built-in policy than in OpenBao. */
  static final String VAULT_SYSTEM_KIND = "system of Vault";

  // No mount lists the next three rows. UNKNOWN is the fallback, and parsers assign the others.
  public static final RecordType UNKNOWN = row(RecordFormat.UNKNOWN, ".*", "$0");
  static final RecordType UNDECRYPTABLE = row(RecordFormat.UNDECRYPTABLE, ".*", "/");
  public static final RecordType TUNING =
      row(RecordFormat.TUNING, "", "")
          .showing("options.version config.listing_visibility plugin_version")
          .showingDurations("config.default_lease_ttl config.max_lease_ttl")
          .withFreeFormMap("options")
          .notComparing(
              "path tainted running_plugin_version running_sha256 mount_state namespace_id reload");
  static final RecordType IDENTITIES =
      row(RecordFormat.IDENTITIES, "packer/((group|local-aliases)/)?buckets/.+", "")
          .showing("name policies disabled type members parent_groups aliases")
          .withCredentials("mfa_secrets")
          .notComparing(Identity.ALIAS_IDS_FIELD);

  /**
   * The auth method types whose alias names identify people or services, and may be displayed.
   * AppRole isn't among them, because its alias name is the role ID, a credential.
   */
  static final Set<String> VISIBLE_ALIAS_AUTH_TYPES =
      Set.of("userpass", "ldap", "jwt", "oidc", "cert", "kubernetes", "github", "okta", "radius");

  /** Write-ahead log (WAL) entries, which any mount except KV v1 can have. */
  private static final RecordType WAL_ROW = routine("wal/[0-9a-f-]{36}", BOOKKEEPING_CATEGORY);

  /** The rows for each mount kind. The first matching row wins. */
  private static final Map<String, List<RecordType>> ROWS = allRows();

  private ItemTable() {}

  private static Map<String, List<RecordType>> allRows() {
    Map<String, List<RecordType>> rows = new HashMap<>(EngineRows.all());
    rows.putAll(AuthMethodRows.all());
    rows.put(CORE_KIND, coreRows());
    rows.put("system", systemRows());
    RecordType vaultOnlyPolicy =
        routine("policy/" + UpgradeRules.VAULT_ONLY_POLICY_NAME, BOOKKEEPING_CATEGORY);
    rows.put(
        VAULT_SYSTEM_KIND,
        Stream.concat(Stream.of(vaultOnlyPolicy), systemRows().stream()).toList());
    rows.put("identity", identityRows());
    rows.put("cubbyhole", List.of(routine(".*", "cubbyholes")));
    return Map.copyOf(rows);
  }

  private static List<RecordType> coreRows() {
    return List.of(
        row(RecordFormat.MOUNTS, "core/(local-)?(mounts|auth)(/.*)?", "").showing("path tainted"),
        row(RecordFormat.AUDIT_DEVICES, "core/(local-)?audit(/.*)?", "/sys/audit/")
            .showing("type")
            .notComparing("uuid accessor backend_aware_uuid namespace_id"),
        row(RecordFormat.NAMESPACE, "core/namespaces/.+", "/sys/namespaces/")
            .showing("tainted locked manually_sealed")
            .withCredentials("unlock_key"),
        row(RecordFormat.AUTOPILOT, Autopilot.STORAGE_KEY, "/sys/" + Autopilot.API_PATH)
            .showing("cleanup_dead_servers min_quorum max_trailing_logs last_contact_threshold")
            .showing("dead_server_last_contact_threshold server_stabilization_time")
            .withDefaults(Autopilot.defaults()),
        // Report user lockouts only as a category, because their storage keys can contain role IDs.
        routine("core/login/.*", "lockouts"),
        routine("pki-certificate-counts/.*", "counters"),
        // The keyring counts as routine, because the server rewrites it every few minutes to update
        // a counter.
        routine(
            "core/(lock|initialize-lock|(canary-)?keyring|(leader|upgrade)/.*)",
            BOOKKEEPING_CATEGORY),
        routine("core/raft/(tls|autopilot/state)|audit/[^/]+/salt", BOOKKEEPING_CATEGORY),
        row(
            RecordFormat.SEAL,
            "core/(hsm/.*|(seal|recovery)-config|recovery-key|shamir-kek|master|root-key)",
            "$0"),
        row(RecordFormat.CORE, "core/.*", "$0"));
  }

  private static List<RecordType> systemRows() {
    return List.of(
        jsonWithTokenSettings("token/roles/(.+)", "/auth/token/roles/$1")
            .showing("allowed_policies disallowed_policies orphan renewable")
            .showing("allowed_policies_glob disallowed_policies_glob"),
        row(RecordFormat.SALT_OR_KEY, "token/salt", "$0"),
        routine("token/.*", "tokens"),
        routine("expire/.*", "leases"),
        routine("(counters|billing)/.*", "counters"),
        routine(
            "policy/(" + String.join("|", UpgradeRules.SERVER_MANAGED_POLICIES) + ")",
            BOOKKEEPING_CATEGORY),
        json("policy/(.+)", "policies/acl/$1")
            .withPolicyTextField("Raw")
            .notComparing("Version DataVersion Modified Templated")
            .withExpiry(ExpiryRule.fromField("Expiration")),
        json("password_policy/(.+)", "policies/password/$1").withPolicyTextField("policy"),
        json(NamespaceReader.WORKFLOWS_PREFIX + "(.+)", "workflows/manage/$1")
            .showing("allow_unauthenticated cas_required")
            .notComparing("version"),
        settings("quotas/config", "$0")
            .showing("rate_limit_exempt_paths")
            .withDefaults(
                Json.of(
                    "rate_limit_exempt_paths",
                    List.of(
                        "sys/generate-recovery-token/attempt",
                        "sys/generate-recovery-token/update",
                        "sys/generate-root/attempt",
                        "sys/generate-root/update",
                        "sys/health",
                        "sys/seal-status",
                        "sys/unseal"))),
        routine("quotas/default_rate_limit_exempt_paths_toggle", BOOKKEEPING_CATEGORY),
        routine(Quotas.PAUSE_QUOTA_PREFIX + ".*", "rate limit quotas"),
        json("quotas/[^/]+/.+", "$0")
            .showing("rate mount_path namespace_path role")
            .showingDurations("interval block_interval")
            .notComparing("id"),
        json("external-keys/configs/.+", "$0")
            .showing("plugin")
            .withFreeFormMap("values")
            .withCredentialFor("values.token", "values.address")
            .withCredentialFor("values.tls_client_key_bytes", "values.tls_client_cert_bytes")
            .withCredentialFor("values.pin", "values.lib values.slot values.token_label"),
        json("external-keys/keys/([^/]+)/(.+)", "external-keys/configs/$1/keys/$2"),
        settings("config/cors", "$0").showing("enabled allowed_origins"),
        settings("audited-headers-config/.*", "config/auditing/request-headers"),
        settings("uiconfig", "config/ui/headers"),
        row(RecordFormat.SECONDARY_RECORD, "uiconfig_plaintext", "config/ui/headers"),
        row(RecordFormat.MFA_METHOD, "login-mfa/method/(.+)", "/identity/mfa/method/$1")
            .showing("name")
            .withExtraRecord("mfa/totpkeys/$1/"), // These keys are recovered with the method.
        // The entities' TOTP keys count as routine, because a change to one also shows in its
        // entity's mfa_secrets.
        routine("mfa/totpkeys/.*", "MFA keys"),
        row(
                RecordFormat.MFA_ENFORCEMENT,
                "login-mfa/enforcement/(.+)",
                "/identity/mfa/login-enforcement/$1")
            .showing("mfa_method_ids auth_method_accessors auth_method_types")
            .showing("identity_group_ids identity_entity_ids"));
  }

  private static List<RecordType> identityRows() {
    return List.of(
        IDENTITIES,
        // Public keys aren't items of their own. Each belongs to the named OIDC key whose key ring
        // lists its ID.
        routine("oidc_tokens/public_keys/.*", BOOKKEEPING_CATEGORY),
        routine("casesensitivity", BOOKKEEPING_CATEGORY),
        settings("oidc_tokens/config/?", "oidc/config"),
        row(RecordFormat.OIDC_KEY, "oidc_tokens/named_keys/(.+)", "oidc/key/$1")
            .showing("signing_algorithm")
            .showingDurations("rotation_period verification_ttl")
            .withRotatedFields("key_ring signing_key next_signing_key next_rotation")
            .withRecreationDetector(RecreationDetector::isOidcKeyRecreated),
        json("oidc_tokens/roles/(.+)", "oidc/role/$1")
            .showing("key")
            .showingDurations("token_ttl")
            .withCredentials("client_id")
            .withRecreationDetector(RecreationDetector.ifFieldChanges("client_id")),
        json("oidc_provider/((?:assignment|provider|scope)/.+)", "oidc/$1")
            .showing("scopes_supported entity_ids group_ids"),
        json("oidc_provider/(client/.+)", "oidc/$1")
            .showing("assignments key")
            .showingDurations("id_token_ttl access_token_ttl")
            .withCredentials("client_id client_secret")
            .withRecreationDetector(RecreationDetector.ifFieldChanges("client_id")));
  }

  public static RecordType recordTypeOf(String mountKind, String relativeKey) {
    for (RecordType row : ROWS.getOrDefault(mountKind, List.of())) {
      if (row.matches(relativeKey)) {
        return row;
      }
    }
    return WAL_ROW.matches(relativeKey) ? WAL_ROW : UNKNOWN;
  }

  /** Returns the key of a mount's rows, such as {@code KV v2} or {@code auth/ldap}. */
  public static String mountKindOf(Mount mount) {
    // In a namespace, built-in types have a prefix, as in ns_identity, but the same rows.
    return (mount.isAuthMethod() ? "auth/" : "") + mount.typeLabel().replaceFirst("^ns_", "");
  }

  /**
   * Returns whether an API path, relative to the mount, is that of a configuration which has
   * defaults, and therefore exists even if it has no storage record.
   */
  public static boolean isSettingsPath(Mount mount, String path) {
    return ROWS.getOrDefault(mountKindOf(mount), List.of()).stream()
        .filter(row -> row.format() == RecordFormat.SETTINGS)
        .anyMatch(row ->
            row.pathTemplate().equals("$0") ? row.matches(path) : row.pathTemplate().equals(path));
  }
}
