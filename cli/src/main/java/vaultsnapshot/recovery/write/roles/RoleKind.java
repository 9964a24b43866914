package vaultsnapshot.recovery.write.roles;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * The kinds of roles that a single API request can revert, each with its paths and fields. The
 * field names are those of the API, not those in storage.
 */
@SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
enum RoleKind {
  APPROLE(
      "auth/approle",
      "role/",
      "role/",
      "policies period bind_secret_id secret_id_num_uses secret_id_ttl secret_id_bound_cidrs",
      /* credentialFields= */ "role_id hmac_key lower_case_role_name secret_id_prefix",
      /* serverFilledFields= */ "bind_secret_id"),
  USERPASS(
      "auth/userpass",
      "user/",
      "users/",
      "policies ttl max_ttl bound_cidrs",
      /* credentialFields= */ "password_hash password",
      /* serverFilledFields= */ ""),
  KUBERNETES(
      "auth/kubernetes",
      "role/",
      "role/",
      """
      policies ttl max_ttl period num_uses bound_cidrs bound_service_account_names
      bound_service_account_namespaces bound_service_account_namespace_selector audience
      alias_name_source\
      """,
      /* credentialFields= */ "",
      /* serverFilledFields= */ "alias_name_source"),
  JWT(
      "auth/(jwt|oidc)",
      "role/",
      "role/",
      """
      policies ttl max_ttl period num_uses bound_cidrs role_type expiration_leeway
      not_before_leeway clock_skew_leeway bound_audiences bound_subject bound_claims_type
      bound_claims claim_mappings oauth2_metadata user_claim groups_claim oidc_scopes
      allowed_redirect_uris callback_mode poll_interval verbose_oidc_logging max_age
      user_claim_json_pointer oidc_disable_confirmation token_policies_template_claims\
      """,
      /* credentialFields= */ "",
      /* serverFilledFields= */ "role_type bound_claims_type openbao:callback_mode"),
  CERT(
      "auth/cert",
      "cert/",
      "certs/",
      """
      policies ttl max_ttl period bound_cidrs certificate display_name allowed_names
      allowed_common_names allowed_dns_sans allowed_email_sans allowed_uri_sans
      allowed_organizational_units allowed_organizations required_extensions
      allowed_metadata_extensions ocsp_ca_certificates ocsp_enabled ocsp_servers_override
      ocsp_fail_open ocsp_query_all_servers ocsp_this_update_max_age ocsp_max_retries\
      """,
      /* credentialFields= */ "",
      /* serverFilledFields= */ "name display_name vault:ocsp_max_retries"),
  LDAP_GROUP("auth/ldap", "group/", "groups/", "policies"),
  LDAP_USER("auth/ldap", "user/", "users/", "policies groups"),
  OKTA_GROUP("auth/okta", "group/", "groups/", "policies"),
  OKTA_USER("auth/okta", "user/", "users/", "policies groups"),
  TOKEN(
      "system",
      "token/roles/",
      "auth/token/roles/",
      """
      token_bound_cidrs token_explicit_max_ttl token_no_default_policy token_num_uses
      token_period token_type period explicit_max_ttl bound_cidrs allowed_policies
      disallowed_policies allowed_policies_glob disallowed_policies_glob orphan path_suffix
      renewable allowed_entity_aliases\
      """,
      /* credentialFields= */ "",
      /* serverFilledFields= */ "name token_type renewable"),
  DATABASE(
      "database",
      "role/",
      "roles/",
      """
      db_name creation_statements revocation_statements rollback_statements renew_statements
      default_ttl max_ttl credential_type\
      """,
      /* credentialFields= */ "",
      /* serverFilledFields= */ ""),
  SSH(
      "ssh",
      "roles/",
      "roles/",
      """
      key_type default_user default_user_template allowed_users allowed_users_template
      allowed_domains allowed_domains_template max_ttl ttl default_critical_options
      default_extensions default_extensions_template allowed_critical_options
      allowed_extensions allow_user_certificates allow_host_certificates allow_bare_domains
      allow_subdomains allow_user_key_ids allow_empty_principals
      allow_commas_in_identity_templates allow_wildcards_in_identity_templates key_id_format
      allowed_user_key_lengths algorithm_signer not_before_duration issuer_ref\
      """,
      /* credentialFields= */ "",
      /* serverFilledFields= */ "role_version key_type ttl max_ttl algorithm_signer not_before_duration openbao:issuer_ref");

  /** The token fields that the roles of all auth methods have, except the token store's. */
  private static final String TOKEN_FIELDS =
      """
      token_bound_cidrs token_explicit_max_ttl token_max_ttl token_no_default_policy
      token_num_uses token_period token_policies token_type token_ttl token_strictly_bind_ip
      alias_metadata\
      """;

  private final String mountTypeRegex;
  private final String storagePrefix;
  private final String apiPrefix;
  private final List<String> writableFields;
  private final String credentialFields;
  private final String serverFilledFields;
  private final boolean isUserOrGroupMapping;

  /** Creates a kind of {@linkplain #isUserOrGroupMapping mapping}, which has no token fields. */
  RoleKind(String mountTypeRegex, String storagePrefix, String apiPrefix, String writableFields) {
    this.mountTypeRegex = mountTypeRegex;
    this.storagePrefix = storagePrefix;
    this.apiPrefix = apiPrefix;
    this.writableFields = words(writableFields);
    this.credentialFields = "";
    this.serverFilledFields = "";
    this.isUserOrGroupMapping = true;
  }

  RoleKind(
      String mountTypeRegex,
      String storagePrefix,
      String apiPrefix,
      String writableFields,
      String credentialFields,
      String serverFilledFields) {
    this.mountTypeRegex = mountTypeRegex;
    this.storagePrefix = storagePrefix;
    this.apiPrefix = apiPrefix;
    this.writableFields =
        words(
            mountTypeRegex.startsWith("auth/")
                ? writableFields + " " + TOKEN_FIELDS
                : writableFields);
    this.credentialFields = credentialFields;
    this.serverFilledFields = serverFilledFields;
    this.isUserOrGroupMapping = false;
  }

  /** Returns the kind of the role at a mount-relative storage key, if it is supported. */
  static Optional<RoleKind> of(Mount mount, String key) {
    return Stream.of(values())
        .filter(kind -> ItemTable.mountKindOf(mount).matches(kind.mountTypeRegex))
        .filter(kind -> key.matches(kind.storagePrefix + "[^/]+"))
        .findFirst();
  }

  /** Returns a role's API path, relative to its namespace. */
  String apiPath(Mount mount, String role) {
    // Token roles are stored under sys/, but served under auth/token/.
    return (this == TOKEN ? "" : mount.path()) + apiPrefix + role;
  }

  /** Returns whether this kind only assigns policies or groups to a directory's user or group. */
  boolean isUserOrGroupMapping() {
    return isUserOrGroupMapping;
  }

  String policiesField() {
    return isUserOrGroupMapping ? "policies" : "token_policies";
  }

  /** Vault asks for {@code create}, not {@code update}, only on paths with an existence check. */
  boolean needsCreateCapability() {
    return !isUserOrGroupMapping && this != SSH && this != CERT;
  }

  List<String> writableFields() {
    return writableFields;
  }

  /**
   * Returns the credential fields, such as {@code role_id}, which a write never sends. If a kind
   * has any, its roles can only be reverted through the API while they still exist with the same
   * values in these fields.
   */
  List<String> credentialFields() {
    return words(credentialFields);
  }

  /**
   * Returns the fields that the server fills in on every write. A role that lacks one has an older
   * format, which the API can't reproduce. A prefix like {@code vault:} limits one to a product.
   */
  List<String> serverFilledFields(boolean isOpenBao) {
    return words(serverFilledFields.replace(isOpenBao ? "openbao:" : "vault:", "")).stream()
        .filter(field -> !field.contains(":"))
        .toList();
  }

  /** For example, {@code policies} is the deprecated equivalent of {@code token_policies}. */
  boolean isDeprecatedField(String field) {
    return writableFields().contains("token_" + field);
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split("\\s+"));
  }
}
