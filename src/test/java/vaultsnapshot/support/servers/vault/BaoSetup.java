package vaultsnapshot.support.servers.vault;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.support.manual.InstallGuide;
import vaultsnapshot.support.servers.backends.LocalIssuer;

/** Creates policies, auth methods and mounts in OpenBao, as an operator does. */
public final class BaoSetup {
  /** The name of the policy that {@link #snapshotPolicy()} creates. */
  public static final String SNAPSHOT_POLICY = "snapshot";

  /** An administrator's policy. */
  public static final String ADMIN_HCL =
      "path \"*\" { capabilities = [\"create\", \"read\", \"update\", \"delete\", \"list\", \"sudo\"] }";

  private static final Gson GSON = new Gson();

  private final BaoApi api;

  /** Uses the token of {@code api}. */
  public BaoSetup(BaoApi api) {
    this.api = api;
  }

  /**
   * Creates the policy from {@code docs/setup/manual-setup.md}, under the name {@link
   * #SNAPSHOT_POLICY}.
   */
  public void snapshotPolicy() {
    policy(SNAPSHOT_POLICY, InstallGuide.read().policy().hcl());
  }

  /** Enables AppRole at {@code approle/}, and creates a role with the manual's snapshot policy. */
  public AppRole createSnapshotAppRole(String name) {
    snapshotPolicy();
    enableAuth("approle", "approle");
    return appRole("approle", name, List.of(SNAPSHOT_POLICY), Map.of());
  }

  /** Creates or replaces a policy. */
  public void policy(String name, String hcl) {
    api.put("sys/policies/acl/" + name, json(Map.of("policy", hcl)));
  }

  public void enableAuth(String type, String mount) {
    api.post("sys/auth/" + mount, json(Map.of("type", type)));
  }

  /**
   * Creates an AppRole and a secret ID for it.
   *
   * @param settings more settings of the role, such as {@code token_type}
   */
  public AppRole appRole(
      String mount, String role, List<String> policies, Map<String, Object> settings) {
    String path = "auth/" + mount + "/role/" + role;
    JsonObject body = json(settings);
    body.add("token_policies", GSON.toJsonTree(policies));
    api.post(path, body);
    return new AppRole(
        api.get(path + "/role-id").text("role_id"),
        api.post(path + "/secret-id").text("secret_id"));
  }

  /** Creates a user of the userpass method. */
  public void user(String mount, String name, String password, List<String> policies) {
    JsonObject body = json(Map.of("password", password, "token_policies", policies));
    api.post("auth/" + mount + "/users/" + name, body);
  }

  /** Creates a role of the cert method that accepts only this client certificate. */
  public void certificate(
      String mount, String role, HeldCertificate client, List<String> policies) {
    JsonObject body =
        json(Map.of("certificate", client.certificatePem(), "token_policies", policies));
    api.post("auth/" + mount + "/certs/" + role, body);
  }

  /** Configures the jwt method to accept an issuer's tokens, and creates a role. */
  public void jwt(
      String mount, String role, LocalIssuer issuer, String subject, List<String> policies) {
    api.post(
        "auth/" + mount + "/config",
        json(Map.of("jwt_validation_pubkeys", List.of(issuer.publicKeyPem()))));
    api.post(
        "auth/" + mount + "/role/" + role,
        json(
            Map.of(
                "role_type",
                "jwt",
                "user_claim",
                "sub",
                "bound_subject",
                subject,
                "bound_audiences",
                List.of(LocalIssuer.AUDIENCE),
                "token_policies",
                policies)));
  }

  /** Creates a KV store, version 1. */
  public KvStore kv(String mount) {
    api.post("sys/mounts/" + mount, json(Map.of("type", "kv", "options", Map.of("version", "1"))));
    return new KvStore(api, mount);
  }

  private static JsonObject json(Map<String, Object> values) {
    return GSON.toJsonTree(values).getAsJsonObject();
  }

  /**
   * The credentials of an AppRole.
   *
   * @param roleId the role ID
   * @param secretId the secret ID
   */
  public record AppRole(String roleId, String secretId) {
    @Override
    public String toString() {
      return "AppRole[" + roleId + ", redacted]";
    }
  }
}
