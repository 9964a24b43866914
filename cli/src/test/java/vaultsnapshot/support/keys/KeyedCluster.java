package vaultsnapshot.support.keys;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.ClusterBuilder;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Terminal;

/** A one-node cluster whose keys change over time, with its key holders and an operator. */
public final class KeyedCluster implements AutoCloseable {
  private static final boolean IS_VAULT = Product.chosen() == Product.VAULT;

  private final WorkFolder folder = WorkFolder.temporary("keyed");
  private final Optional<String> sealKey;
  private final LocalCluster server;
  private final Map<String, String> variables = new HashMap<>();
  private List<String> shares;

  /** Auto-unseal means AWS KMS for Vault, and a static key for OpenBao. */
  public enum Unseal {
    SHAMIR,
    AUTO
  }

  /**
   * Starts the cluster.
   *
   * @param keyName the name of the auto-unseal key, which clusters can share
   */
  public KeyedCluster(Unseal unseal, String keyName) {
    this(unseal, keyName, _ -> {});
  }

  public KeyedCluster(Unseal unseal, String keyName, Consumer<JsonObject> configuration) {
    sealKey = unseal == Unseal.AUTO ? Optional.of(keyName) : Optional.empty();
    server =
        LocalCluster.builder()
            .autoUnseal(sealKey.stream().toArray(String[]::new))
            .configure(node -> {
              allowAdministration(node);
              configuration.accept(node);
            })
            .start();
    shares =
        (sealKey.isPresent() ? server.keys().recoveryKeys() : server.keys().unsealKeys())
            .subList(0, 2);
    variables.putAll(server.variables());
  }

  /** Allows audit devices through the API, and a root token as in root-token-lost.md. */
  private static void allowAdministration(JsonObject node) {
    if (IS_VAULT) {
      node.add("enable_unauthenticated_access", JsonParser.parseString("[\"generate-root\"]"));
    } else {
      node.addProperty("unsafe_allow_api_audit_creation", true);
      ClusterBuilder.listenerOf(node)
          .addProperty("disable_unauthed_generate_root_endpoints", false);
    }
  }

  public LocalCluster server() {
    return server;
  }

  public BaoApi admin() {
    return server.admin();
  }

  /** Returns the operator's environment, which the caller can change. */
  public Map<String, String> variables() {
    return variables;
  }

  /** Returns a quorum of the current unseal or recovery keys. */
  public List<String> shares() {
    return shares;
  }

  public void useShares(List<String> quorum) {
    shares = quorum;
  }

  /** Returns what an operator enters to decrypt a current snapshot. */
  public List<String> input() {
    return sealKey
        .map(name -> IS_VAULT ? List.<String>of() : List.of(LocalNode.sealKey(name)))
        .orElse(shares);
  }

  public Path newFile() {
    return folder.resolve(UUID.randomUUID().toString());
  }

  public Path snapshot() {
    return admin().snapshot(newFile());
  }

  /** Returns a reader that has opened this snapshot with the current keys. */
  public KeyHunter hunter(Path snapshot) throws IOException {
    return new KeyHunter(snapshot, this::sealKey);
  }

  private byte[] sealKey(byte[] wrapped) {
    if (wrapped.length == 0) {
      return sealKey
          .map(LocalNode::sealKey)
          .map(Base64.getDecoder()::decode)
          .orElseGet(() -> KeyHunter.combine(shares));
    }
    return LocalAws.shared().kmsDecrypt(wrapped);
  }

  /** Enables an audit device, and returns its log. */
  public Path enableAudit(String name) {
    Path log = newFile();
    admin()
        .post(
            "sys/audit/" + name,
            Json.of("type", "file", "options", Json.of("file_path", log.toString())));
    return log;
  }

  public void rotate() {
    admin().post("sys/rotate");
  }

  /** Replaces the unseal or recovery keys, and raises their threshold. */
  public void rekey() {
    shares =
        rekey(Product.chosen(), sealKey.isPresent() ? Unseal.AUTO : Unseal.SHAMIR, admin(), shares);
  }

  /** Rekeys any cluster with a quorum of its keys, and returns the new keys. */
  public static List<String> rekey(
      Product product, Unseal unseal, BaoApi admin, List<String> shares) {
    String unsealKeys = product == Product.VAULT ? "sys/rekey" : "sys/rotate/root";
    String recoveryKeys =
        product == Product.VAULT ? "sys/rekey-recovery-key" : "sys/rotate/recovery";
    String path = unseal == Unseal.AUTO ? recoveryKeys : unsealKeys;
    JsonObject status =
        admin.put(path + "/init", Json.of("secret_shares", 3, "secret_threshold", 3)).dataOrBody();
    String nonce = status.get("nonce").getAsString();
    for (String share : shares) {
      status = admin.put(path + "/update", Json.of("key", share, "nonce", nonce)).dataOrBody();
    }
    return Json.textList(status, "keys_base64");
  }

  public void restart() {
    LocalNode node = server.leader();
    node.kill();
    node.start();
    node.unseal(new ClusterKeys("", shares, sealKey.isPresent() ? 0 : shares.size()));
    server.leader();
  }

  public boolean accepts(String token) {
    return admin().withToken(token).statusOf("auth/token/lookup-self").orElseThrow() == 200;
  }

  /** Runs the CLI as a script does. */
  public CommandLineProcess.Result run(List<String> input, String... arguments) {
    return new CommandRunner(variables).answer(input, arguments);
  }

  /** Restores a snapshot, which must succeed, and returns the output. */
  public String restore(Object snapshot, List<String> itsKeys, String... options) {
    List<String> words =
        new ArrayList<>(List.of("restore", snapshot.toString(), "--confirm=127.0.0.1"));
    words.addAll(List.of(options));
    return run(
            Stream.concat(itsKeys.stream(), input().stream()).toList(),
            words.toArray(String[]::new))
        .assertExitCode(0)
        .out();
  }

  /** Runs commands of the server's own CLI on a terminal, and returns the screen. */
  public String type(String commands, Function<String, String> answers)
      throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>(variables);
    all.putAll(
        Map.of(
            "HOME",
            folder.path().toString(),
            "SERVER",
            Product.chosen().program().toString(),
            "VAULT_CLI_NO_COLOR",
            "1"));
    return new Terminal(folder.path(), all)
        .run("vault() { \"$SERVER\" \"$@\"; }\nbao() { vault \"$@\"; }\n" + commands, answers);
  }

  @Override
  public void close() {
    server.close();
    folder.close();
  }
}
