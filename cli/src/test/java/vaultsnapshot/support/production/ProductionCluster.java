package vaultsnapshot.support.production;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * A cluster as users have it: three audited nodes behind a firewall, a load balancer and a slow
 * link. The root token is revoked. The operator gets the policies of {@code policies.md} through a
 * group.
 */
public final class ProductionCluster implements AutoCloseable {
  private static final Pattern POLICY = Pattern.compile("(?s)```hcl\n(.*?)```");

  private final WorkFolder folder = WorkFolder.temporary("production");
  private final Map<String, FirewalledPort> apiAddresses =
      Map.of(
          "node1",
          new FirewalledPort(),
          "node2",
          new FirewalledPort(),
          "node3",
          new FirewalledPort());
  private final Product product;
  private final LocalCluster cluster;
  private final HaProxy balancer;
  private final SlowLink link;
  private final String adminToken;
  private final String operatorToken;
  private final String clientToken;

  /**
   * Starts the chosen product, with the mounts {@code secret/} and {@code auth/approle/} in each of
   * {@link #namespaces}.
   *
   * @param changes changes the configuration of each node
   */
  public ProductionCluster(HaProxy.Mode mode, Duration roundTrip, Consumer<JsonObject> changes)
      throws IOException {
    this(Product.chosen(), mode, roundTrip, changes);
  }

  public ProductionCluster(
      Product product, HaProxy.Mode mode, Duration roundTrip, Consumer<JsonObject> changes)
      throws IOException {
    this.product = product;
    // Without HAProxy, this skips the tests before the cluster starts.
    InstalledTools.haproxy();
    cluster =
        LocalCluster.builder()
            .product(product)
            .nodes(3)
            .configure(changes.andThen(this::configure))
            .start();
    BaoApi root = cluster.admin();
    if (product == Product.VAULT) {
      root.post("sys/audit/file", auditDevice());
    } else {
      root.post("sys/namespaces/team");
    }
    for (String namespace : namespaces(product)) {
      root.post(namespace + "sys/mounts/secret", Json.of("type", "kv-v2"));
      root.post(namespace + "sys/auth/approle", Json.of("type", "approle"));
      root.awaitStatus(namespace + "secret/config", 200);
    }
    root.post("sys/mounts/apps", Json.of("type", "kv"));
    root.post("sys/auth/userpass", Json.of("type", "userpass"));
    adminToken = logInThroughGroup("admin", List.of(allowingAll("*")));
    clientToken = logInThroughGroup("app", List.of(allowingAll(WorkingClients.MOUNT + "*")));
    String page = Files.readString(Repository.file("docs/reference/policies.md"));
    String forAdministrators = page.substring(page.indexOf("## Tasks for administrators"));
    operatorToken =
        logInThroughGroup(
            "operator",
            POLICY.matcher(forAdministrators).results().map(block -> block.group(1)).toList());
    root.post("auth/token/revoke-self");
    balancer = new HaProxy(cluster, mode);
    link = new SlowLink(balancer.address(), roundTrip);
  }

  /** Returns the prefixes of the namespaces. The root namespace is the first. */
  public static List<String> namespaces(Product product) {
    return product == Product.VAULT ? List.of("") : List.of("", "team/");
  }

  private void configure(JsonObject node) {
    String id =
        node.getAsJsonObject("storage").getAsJsonObject("raft").get("node_id").getAsString();
    node.addProperty("api_addr", apiAddresses.get(id).address().toString());
    if (product == Product.OPENBAO) {
      node.asMap().putAll(Json.of("audit", List.of(auditDevice())).asMap());
    }
  }

  private JsonObject auditDevice() {
    return Json.of(
        "type", "file", "path", "file", "options", Json.of("file_path", auditLog().toString()));
  }

  private static String allowingAll(String path) {
    return RequiredCapabilities.formatPolicy(
        Map.of(path, Set.of("create", "read", "update", "delete", "list", "sudo")));
  }

  private String logInThroughGroup(String user, List<String> policies) {
    BaoApi root = cluster.admin();
    List<String> names = new ArrayList<>();
    for (String policy : policies) {
      names.add(user + "-" + names.size());
      root.post("sys/policies/acl/" + names.getLast(), Json.of("policy", policy));
    }
    JsonObject password = Json.of("password", "right");
    root.post("auth/userpass/users/" + user, password);
    JsonObject login = root.withToken("").post("auth/userpass/login/" + user, password).auth();
    root.post(
        "identity/group",
        Json.of(
            "name",
            user + "s",
            "policies",
            names,
            "member_entity_ids",
            List.of(login.get("entity_id").getAsString())));
    return login.get("client_token").getAsString();
  }

  /** Adds data that can't be compressed. */
  public void fill(int megabytes) {
    byte[] value = new byte[187_500];
    Random random = new Random(1);
    for (int i = 0; i < 4 * megabytes; i++) {
      random.nextBytes(value);
      admin()
          .post(
              WorkingClients.MOUNT + "bulk/" + i,
              Json.of("value", Base64.getEncoder().encodeToString(value)));
    }
  }

  /** Returns the active node's API, for causing incidents and checking results. */
  public BaoApi admin() {
    return cluster.leader().api().withToken(adminToken);
  }

  public String adminToken() {
    return adminToken;
  }

  /** Returns the variables of the operator's shell. The caller may change them. */
  public Map<String, String> variables() {
    return cluster.variables(
        Map.of("VAULT_ADDR", link.address().toString(), "VAULT_TOKEN", operatorToken));
  }

  public List<String> unsealKeys() {
    return cluster.keys().quorum();
  }

  /** The clients run near the cluster, so they use the balancer without the slow link. */
  public WorkingClients startClients() {
    return new WorkingClients(admin().through(balancer.address()).withToken(clientToken));
  }

  public Path auditLog() {
    return folder.resolve("audit.log");
  }

  public LocalCluster cluster() {
    return cluster;
  }

  public SlowLink link() {
    return link;
  }

  @Override
  public void close() throws IOException {
    link.close();
    balancer.close();
    cluster.close();
    for (FirewalledPort port : apiAddresses.values()) {
      port.close();
    }
    folder.close();
  }
}
