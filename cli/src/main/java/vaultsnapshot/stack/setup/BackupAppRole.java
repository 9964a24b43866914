package vaultsnapshot.stack.setup;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.stack.setup.SetupPlan.LoginResource;
import vaultsnapshot.vault.LogicalApi;

/**
 * Checks and creates the backup function's AppRole and its ACL policy. Both are in the root
 * namespace, because only that namespace serves snapshots.
 */
record BackupAppRole(VaultSession adminSession, String name) {
  static final String POLICY =
      """
      path "sys/storage/raft/snapshot" { capabilities = ["read"] }
      path "sys/capabilities-self" { capabilities = ["update"] }
      path "auth/token/revoke-self" { capabilities = ["update"] }
      """;

  private static final String MOUNT = "approle"; // Also used as the auth method's type.

  /** Few retries of a refused request, because five failed logins would lock out the AppRole. */
  private static final int RETRIES = 2;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** These must be unset: they make the credentials expire, or tie them to IP addresses. */
  private static final List<String> RESTRICTING_SETTINGS =
      List.of(
          "secret_id_ttl",
          "secret_id_num_uses",
          "secret_id_bound_cidrs",
          "token_bound_cidrs",
          "token_num_uses",
          "token_max_ttl",
          "token_explicit_max_ttl",
          "token_period");

  JsonObject wantedSettings() {
    return Json.of(
        "token_policies",
        List.of(name),
        "token_no_default_policy",
        true,
        "token_ttl",
        1800,
        "bind_secret_id",
        true);
  }

  /**
   * Returns which of the ACL policy, the AppRole auth method and the role are missing in Vault.
   * Fails if one of them exists with different settings.
   */
  Set<LoginResource> findMissing() throws IOException, InterruptedException {
    requireCapability(
        "read", List.of(policyPath(), "sys/auth", rolePath(), rolePath() + "/role-id"));
    Set<LoginResource> missing = EnumSet.noneOf(LoginResource.class);
    Optional<String> policy =
        logicalApi().read(policyPath()).flatMap(response -> Json.text(response, "policy"));
    if (policy.isEmpty()) {
      missing.add(LoginResource.POLICY);
    } else if (!normalizedRules(policy.get()).equals(normalizedRules(POLICY))) {
      throw conflictError("The policy '" + name + "'", "has different rules than setup needs");
    }
    Optional<JsonObject> mount =
        logicalApi().read("sys/auth").flatMap(mounts -> Json.object(mounts, MOUNT + "/"));
    if (mount.isPresent() && !Json.text(mount.get(), "type").equals(Optional.of(MOUNT))) {
      throw new InvalidInputException(
          "Setup needs AppRole at auth/approle/, but a different type of auth method is mounted there. Nothing was changed. To mount AppRole at another path, follow docs/setup/manual-setup.md.");
    }
    Optional<JsonObject> role = mount.isEmpty() ? Optional.empty() : logicalApi().read(rolePath());
    if (mount.isEmpty()) {
      missing.add(LoginResource.AUTH_METHOD);
    }
    if (role.isEmpty()) {
      missing.add(LoginResource.ROLE);
    } else if (!differingSettings(role.get()).isEmpty()) {
      throw conflictError(
          "The AppRole '" + name + "'",
          "has different values than setup needs for "
              + String.join(", ", differingSettings(role.get())));
    }
    return missing;
  }

  /** Normalizes a policy, so that comments, whitespace and the rules' order don't matter. */
  private static List<String> normalizedRules(String policy) {
    String compactPolicy = policy.replaceAll("(\"[^\"]*\")|#.*|//.*|[\\s,]", "$1");
    return Stream.of(compactPolicy.split("(?<=})")).sorted().toList();
  }

  private List<String> differingSettings(JsonObject role) {
    JsonObject wanted = wantedSettings();
    return Stream.concat(
            wanted.keySet().stream().filter(key -> !wanted.get(key).equals(role.get(key))),
            RESTRICTING_SETTINGS.stream().filter(key -> isSet(role.get(key))))
        .toList();
  }

  private static boolean isSet(@Nullable JsonElement value) {
    return !Set.of("null", "0", "[]").contains(String.valueOf(value));
  }

  private static InvalidInputException conflictError(String subject, String problem) {
    return new InvalidInputException(
        subject
            + " exists and %s. Nothing was changed. Choose another name with --role-name."
                .formatted(problem));
  }

  void requirePermissions(Set<LoginResource> missing) throws IOException, InterruptedException {
    requireCapability("create|update", missing.stream().map(this::path).toList());
    if (missing.contains(LoginResource.AUTH_METHOD)) {
      requireCapability("sudo", List.of(path(LoginResource.AUTH_METHOD)));
    }
  }

  private void requireCapability(String capabilityRegex, List<String> paths)
      throws IOException, InterruptedException {
    List<String> deniedPaths = new ArrayList<>();
    for (String path : paths) {
      if (readCapabilities(path).stream()
          .noneMatch(granted -> granted.matches("root|" + capabilityRegex))) {
        deniedPaths.add(path);
      }
    }
    if (!deniedPaths.isEmpty()) {
      throw new ExplainedException(
          "Your token lacks the capability '%s' for %s. Nothing was changed. Log in to the root namespace as an administrator."
              .formatted(capabilityRegex.replace("|", "' or '"), String.join(", ", deniedPaths)));
    }
  }

  private List<String> readCapabilities(String path) throws IOException, InterruptedException {
    try {
      return adminSession.readCapabilities(path);
    } catch (VaultException failure) {
      // This is the first request that uses the user's token, so an expired token fails here.
      throw failure.canRetry()
          ? failure
          : new ExplainedException(
              "Your token couldn't be checked. Log in to the root namespace as an administrator. "
                  + Failures.messageAsSentence(failure),
              failure);
    }
  }

  /** Checks the secret ID by a lookup, because five failed logins would lock out the role. */
  boolean isValidLogin(Login login) throws IOException, InterruptedException {
    return login instanceof Login.AppRole(String mount, String roleId, Optional<Secret> secretId)
        && mount.replaceAll("^/|/$", "").equals(MOUNT)
        && roleId.equals(readRoleId())
        && secretId.isPresent()
        && !callSecretIdEndpoint("lookup", secretId.get()).isEmpty();
  }

  void create(Set<LoginResource> missing) throws IOException, InterruptedException {
    if (missing.contains(LoginResource.POLICY)) {
      logicalApi().write(policyPath(), Json.of("policy", POLICY));
    }
    if (missing.contains(LoginResource.AUTH_METHOD)) {
      logicalApi().write(path(LoginResource.AUTH_METHOD), Json.of("type", MOUNT));
    }
    if (missing.contains(LoginResource.ROLE)) {
      retryIfRefused(() -> logicalApi().write(rolePath(), wantedSettings()));
    }
  }

  Login.AppRole issueCredentials() throws IOException, InterruptedException {
    String roleId = retryIfRefused(this::readRoleId);
    JsonObject issued =
        retryIfRefused(() -> logicalApi().write(path(LoginResource.SECRET), Json.of()));
    return new Login.AppRole(
        MOUNT, roleId, Optional.of(new Secret(requireField(issued, "secret_id"))));
  }

  /**
   * Runs a request, and retries it if Vault refuses it. A load balancer can choose an OpenBao
   * standby that doesn't have the new mount, role or credentials yet. Other failures aren't
   * retried, because only a refused request is certain to have changed nothing.
   */
  static <T> T retryIfRefused(IoSupplier<T> request) throws IOException, InterruptedException {
    for (int attempt = 0; attempt < RETRIES; attempt++) {
      try {
        return request.get();
      } catch (ExplainedException failure) {
        // canRetry() indicates an outage, during which Vault may have processed the request.
        // AwaitsApproval means that a control group still holds it.
        if (failure.canRetry() || failure instanceof VaultException.AwaitsApproval) {
          throw failure;
        }
      }
      Thread.sleep(RETRY_DELAY);
    }
    return request.get();
  }

  void destroySecretId(Login.AppRole login) throws IOException, InterruptedException {
    callSecretIdEndpoint("destroy", login.secretId().orElseThrow());
  }

  private JsonObject callSecretIdEndpoint(String action, Secret secretId)
      throws IOException, InterruptedException {
    JsonObject body = Json.of("secret_id", secretId.value());
    return logicalApi().writeRedacting(path(LoginResource.SECRET) + "/" + action, body, body);
  }

  private String readRoleId() throws IOException, InterruptedException {
    return requireField(
        logicalApi().read(rolePath() + "/role-id").orElseGet(JsonObject::new), "role_id");
  }

  private String requireField(JsonObject response, String key) throws ExplainedException {
    return Json.text(response, key)
        .orElseThrow(
            () -> new ExplainedException("Vault sent no %s for %s.".formatted(key, rolePath())));
  }

  private String path(LoginResource resource) {
    return switch (resource) {
      case POLICY -> policyPath();
      case AUTH_METHOD -> "sys/auth/" + MOUNT;
      case ROLE -> rolePath();
      case SECRET -> rolePath() + "/secret-id";
    };
  }

  private String policyPath() {
    return "sys/policies/acl/" + name;
  }

  private String rolePath() {
    return "auth/" + MOUNT + "/role/" + name;
  }

  private LogicalApi logicalApi() {
    return LogicalApi.of(adminSession, "");
  }
}
