package vaultsnapshot.support.backup;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.manual.InstallGuide;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** An OpenBao with the policy and the AppRole of docs/setup/manual-setup.md. */
public final class PreparedCluster implements AutoCloseable {
  public static final List<String> POLICIES = List.of(BaoSetup.SNAPSHOT_POLICY);

  private final LocalCluster openBao;
  private final BaoSetup setup;
  private final JsonObject appRole;
  private final Set<String> ownTokens;

  private PreparedCluster(LocalCluster openBao) {
    this.openBao = openBao;
    this.setup = new BaoSetup(openBao.admin());
    setup.snapshotPolicy();
    setup.enableAuth("approle", "approle");
    this.appRole = appRole("approle", POLICIES, InstallGuide.read().roleSettings());
    this.ownTokens = accessors(openBao.admin());
  }

  /** Returns the cluster of one node that all test classes use. Don't kill, seal or restore it. */
  public static PreparedCluster shared() {
    Shared.CLUSTER.revokeTokens();
    return Shared.CLUSTER;
  }

  /** Starts a cluster of your own. */
  public static PreparedCluster start(int nodes) {
    return new PreparedCluster(LocalCluster.builder().nodes(nodes).withAutopilot().start());
  }

  /** Starts a HashiCorp Vault of your own that unseals with this KMS key. */
  public static PreparedCluster startWithKms(String key) {
    return new PreparedCluster(
        LocalCluster.builder().product(Product.VAULT).autoUnseal(key).start());
  }

  public LocalCluster openBao() {
    return openBao;
  }

  public BaoSetup setup() {
    return setup;
  }

  /** The function's secret, with the address that {@link FunctionSetup} expects there. */
  public JsonObject secret() {
    return appRole.deepCopy();
  }

  /** Creates a role and returns its secret. */
  public JsonObject appRole(String mount, List<String> policies, Map<String, Object> settings) {
    BaoSetup.AppRole role = setup.appRole(mount, "backup", policies, settings);
    return secret(Map.of("role_id", role.roleId(), "secret_id", role.secretId(), "mount", mount));
  }

  /** Returns a secret with this login. */
  public JsonObject secret(Map<String, String> login) {
    JsonObject secret = new JsonObject();
    login.forEach(secret::addProperty);
    secret.addProperty("address", openBao.vaultAddress());
    secret.addProperty("ca_cert", openBao.ca().pem());
    return secret;
  }

  /** Accessors of the tokens that functions have not revoked. */
  public Set<String> tokens() {
    Set<String> tokens = accessors(openBao.admin());
    tokens.removeAll(ownTokens);
    return tokens;
  }

  public void revokeTokens() {
    for (String accessor : tokens()) {
      openBao.admin().post("auth/token/revoke-accessor", Json.of("accessor", accessor));
    }
  }

  @Override
  public void close() {
    openBao.close();
  }

  private static Set<String> accessors(BaoApi admin) {
    return new TreeSet<>(admin.list("auth/token/accessors"));
  }

  /** The server starts with the first test that needs it, and ends with the JVM. */
  private static final class Shared {
    static final PreparedCluster CLUSTER = start(1);
  }
}
