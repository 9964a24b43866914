package vaultsnapshot.support.servers.vault;

import com.google.gson.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Describes a {@link LocalCluster}. By default, it is one node of the chosen product, with Shamir
 * keys.
 */
public final class ClusterBuilder {
  private Product product = Product.chosen();
  private boolean usesOldestVersion;
  private int nodes = 1;
  private String[] sealKeys = {};
  private boolean hasKeyShares = true;
  private Consumer<JsonObject> changes = _ -> {};

  ClusterBuilder() {}

  public ClusterBuilder product(Product other) {
    product = other;
    return this;
  }

  /** Runs the product's oldest installable server, and skips the test without it. */
  public ClusterBuilder oldestVersion() {
    usesOldestVersion = true;
    return this;
  }

  public ClusterBuilder nodes(int count) {
    nodes = count;
    return this;
  }

  /**
   * Unseals with these keys, as {@link LocalNode#configure} describes. Without any, it keeps Shamir
   * keys.
   */
  public ClusterBuilder autoUnseal(String... keys) {
    sealKeys = keys;
    return this;
  }

  /** Only OpenBao with auto-unseal allows this. */
  public ClusterBuilder withoutRecoveryKeys() {
    hasKeyShares = false;
    return this;
  }

  /** Enables {@code sys/raw}, through which a test can read and damage storage. */
  public ClusterBuilder withRawStorage() {
    return configure(node -> node.addProperty("raw_storage_endpoint", true));
  }

  /** Changes each node's configuration. */
  public ClusterBuilder configure(Consumer<JsonObject> change) {
    changes = changes.andThen(change);
    return this;
  }

  /** Changes the settings of each node's TCP listener. */
  public ClusterBuilder configureListener(Consumer<JsonObject> change) {
    return configure(node -> change.accept(listenerOf(node)));
  }

  /** Returns the settings of the TCP listener in a node's configuration. */
  public static JsonObject listenerOf(JsonObject node) {
    return node.getAsJsonArray("listener").get(0).getAsJsonObject().getAsJsonObject("tcp");
  }

  /** Lets all nodes report this address as their own. */
  public ClusterBuilder advertising(URI address) {
    return configure(node -> node.addProperty("api_addr", address.toString()));
  }

  /**
   * Promotes rejoining nodes to voters. With Vault, each restore then risks a rare deadlock, see
   * {@link LocalNode#configureAutopilot}.
   */
  public ClusterBuilder withAutopilot() {
    return configure(ClusterBuilder::runAutopilot);
  }

  /** Changes a node's configuration as {@link #withAutopilot} does. */
  public static void runAutopilot(JsonObject node) {
    JsonObject raft = node.getAsJsonObject("storage").getAsJsonObject("raft");
    raft.remove("autopilot_update_interval");
    raft.remove("autopilot_reconcile_interval");
  }

  public LocalCluster start() {
    Path program = usesOldestVersion ? product.oldProgram() : product.program();
    return LocalCluster.launch(product, program, nodes, changes, hasKeyShares, sealKeys);
  }
}
