package vaultsnapshot.recovery.snapshot.mounts;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/** Where each built-in auth method attaches policies. All paths are relative to the mount. */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
public enum AuthMethodKind {
  // Space-separated lists: types, roles or users, policy mappings, configs, extra policy fields.
  USERPASS("userpass", "users/", "", "", ""),
  ROLE_BASED("approle jwt oidc kubernetes aws azure gcp", "role/", "", "", ""),
  // Not in ROLE_BASED, because ManualRevertRules suggests no deletion of these new roles.
  ALICLOUD_OR_OCI("alicloud oci", "role/", "", "", ""),
  CLOUD_FOUNDRY("cf pcf", "roles/", "", "", ""),
  CERT("cert", "certs/", "", "", ""),
  TOKEN("token ns_token", "roles/", "", "", "allowed_policies"),
  LDAP_OR_OKTA("ldap okta", "", "users/ groups/", "config", ""),
  KERBEROS("kerberos", "", "groups/", "config/ldap", ""),
  RADIUS("radius", "", "users/", "config", AuthMethodKind.RADIUS_POLICY_FIELD),
  GITHUB("github", "", "map/teams/ map/users/", "config", AuthMethodKind.GITHUB_POLICY_FIELD);

  /** The field in which a GitHub team or user has its policies, separated by commas. */
  public static final String GITHUB_POLICY_FIELD = "value";

  /** The field of RADIUS's configuration with the policies of users who have no entry in Vault. */
  public static final String RADIUS_POLICY_FIELD = "unregistered_user_policies";

  /** The policy fields that most methods have. Older records spell one with a capital letter. */
  private static final String COMMON_POLICY_FIELDS = "token_policies policies Policies";

  private final List<String> types;
  private final List<String> roleOrUserPrefixes;
  private final List<String> policyMapPrefixes;
  private final List<String> configPaths;
  private final List<String> extraPolicyFields;

  AuthMethodKind(
      String types,
      String roleOrUserPrefixes,
      String policyMapPrefixes,
      String configPaths,
      String extraPolicyFields) {
    this.types = splitWords(types);
    this.roleOrUserPrefixes = splitWords(roleOrUserPrefixes);
    this.policyMapPrefixes = splitWords(policyMapPrefixes);
    this.configPaths = splitWords(configPaths);
    this.extraPolicyFields = splitWords(extraPolicyFields);
  }

  /** Returns nothing for the type of an external plugin. */
  public static Optional<AuthMethodKind> of(String type) {
    return Stream.of(values()).filter(kind -> kind.types.contains(type)).findFirst();
  }

  /** Returns the fields in which any method attaches policies, as stored and in the API. */
  public static List<String> allPolicyFields() {
    return Stream.concat(
            splitWords(COMMON_POLICY_FIELDS).stream(),
            Stream.of(values()).flatMap(kind -> kind.extraPolicyFields.stream()))
        .toList();
  }

  /** Returns the policies that a role, user, mapping, config, entity or group has. */
  public static Set<PolicyName> policiesIn(JsonObject fields) {
    return PolicyName.setOf(
        allPolicyFields().stream()
            .flatMap(field ->
                fields.get(field) instanceof JsonPrimitive commaSeparatedNames
                    ? Stream.of(commaSeparatedNames.getAsString().split(",", -1))
                    : Json.textList(fields, field).stream())
            .toList());
  }

  /** An external plugin is assumed to use the prefixes of any built-in method. */
  public static boolean isRoleUserOrMapping(String type, String path) {
    // OpenBao's JWT method has a second kind of role below cel/.
    String plainPath = path.replaceFirst("^cel/", "");
    return of(type).map(List::of).orElse(List.of(values())).stream()
        .flatMap(kind ->
            Stream.concat(kind.roleOrUserPrefixes.stream(), kind.policyMapPrefixes.stream()))
        .anyMatch(plainPath::startsWith);
  }

  /** Returns the prefixes of the roles or users that must exist for a login to succeed. */
  public List<String> roleOrUserPrefixes() {
    return roleOrUserPrefixes;
  }

  /**
   * Returns the prefixes of the items that give policies to externally authenticated people. If
   * such an item is lost, they may still log in, without its policies' {@code deny} rules.
   */
  public List<String> policyMapPrefixes() {
    return policyMapPrefixes;
  }

  /** Returns the paths of the settings that give policies to every login. */
  public List<String> configPaths() {
    return configPaths;
  }

  private static List<String> splitWords(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
  }
}
