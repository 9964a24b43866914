package vaultsnapshot.vault;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.discovery.NodeStatusReader;
import vaultsnapshot.core.vault.discovery.SealStatus;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;

/** Vault's API for a single node, such as init, unseal and Raft join, which needs no token. */
public record NodeApi(RequestSender sender) {

  public static NodeApi of(VaultClient vault) {
    return new NodeApi(vault.sender());
  }

  /** Returns whether the server's binary includes the web UI at {@code /ui}. */
  public boolean hasWebUi(URI node) throws VaultException, InterruptedException {
    VaultResponse response = sender.send(node, VaultRequest.of(VaultOperation.WEB_PAGE, "/ui/"));
    // A server built without the UI also responds with 200, and a page that explains how to get it.
    return response.status() == 200 && !response.body().contains("is not available in this binary");
  }

  /**
   * Returns the address at which to reach a node. That is the reported one, unless the node reports
   * a configured gateway without its path prefix: then it is the gateway's first address.
   */
  public URI reachableAddressOf(URI reportedAddress) {
    return sender.trustedHosts().routesTo(reportedAddress).getFirst();
  }

  /** Works even if the node isn't initialized, unsealed or a member of the cluster. */
  public SealStatus readSealStatus(URI node) throws VaultException, InterruptedException {
    return new NodeStatusReader(sender).readSealStatus(node);
  }

  /** Works even if the node's configured seal type differs from the one in its storage. */
  public boolean isSealed(URI node) throws VaultException, InterruptedException {
    VaultResponse response = sender.send(node, VaultRequest.of(VaultOperation.SEAL_STATUS));
    // If the configured seal type doesn't match the storage, the node returns an error instead of
    // its status. Count that as sealed. Only its message identifies this error.
    return (response.hasVaultErrors() && response.body().contains("barrier seal type"))
        || response
            .requireSuccess()
            .json()
            .flatMap(status -> Json.bool(status, "sealed"))
            .orElseThrow(() -> response.missingContentError("seal status"));
  }

  /**
   * Sends a harmless request of a given size, so that the caller can measure the connection's
   * speed. The request reads the seal status, and its body is random text, which the server
   * discards without logging it.
   *
   * @param bodyBytes the approximate size of the body, or 0 for no body. Keep it below 256 KiB,
   *     because Go's HTTP server reads no more of an unused body before it responds
   */
  public void sendSpeedProbe(URI node, int bodyBytes) throws VaultException, InterruptedException {
    VaultRequest request = VaultRequest.of(VaultOperation.SEAL_STATUS);
    if (bodyBytes > 0) {
      // Use random bytes, so that the body is as incompressible as a snapshot. A VPN could compress
      // a repeating pattern, and the connection would seem faster than it is.
      byte[] padding = new byte[bodyBytes * 3 / 4];
      ThreadLocalRandom.current().nextBytes(padding);
      request = request.withBody(Json.of("padding", Base64.getEncoder().encodeToString(padding)));
    }
    sender.sendForJson(node, request);
  }

  /** The only unseal key and the root token of a newly initialized cluster. */
  public record InitialKeys(Secret unsealKey, Secret rootToken) {}

  /** Initializes a new server, so that a single key unseals it. */
  public InitialKeys initialize(URI node) throws VaultException, InterruptedException {
    JsonObject body = Json.of("secret_shares", 1, "secret_threshold", 1);
    VaultRequest request = VaultRequest.of(CliOperations.INITIALIZE).withBody(body);
    JsonObject keys = sender.sendForJson(node, request);
    return new InitialKeys(
        new Secret(keys.getAsJsonArray("keys_base64").get(0).getAsString()),
        new Secret(keys.get("root_token").getAsString()));
  }

  /** Returns the leader's {@code api_addr}, if the node reports it. */
  public Optional<String> readLeaderAddress(URI node) throws VaultException, InterruptedException {
    return new NodeStatusReader(sender).readLeaderAddress(node);
  }

  /** Returns when the node became active, or nothing if the address doesn't lead to that node. */
  public Optional<Instant> readActiveTime(URI node) throws VaultException, InterruptedException {
    return new NodeStatusReader(sender).pollForActiveNode(node).activeSince();
  }

  public void unseal(URI node, Secret key) throws VaultException, InterruptedException {
    JsonObject body = Json.of("key", key.value());
    sender.send(node, VaultRequest.of(CliOperations.UNSEAL).withBody(body, key)).requireSuccess();
  }

  /**
   * Makes a new node join the cluster of {@code leader}. The node becomes a member when you unseal
   * it with the cluster's keys. Unless the exception is an {@link UnclearChangeException}, a
   * failure has changed nothing.
   */
  public void join(URI newNode, URI leader) throws IOException, InterruptedException {
    VaultSettings settings = sender.settings();
    Optional<Secret> key =
        settings.clientCertificate().map(client -> PemEncoder.encode(client.key()));
    JsonObject body =
        Json.of(
            "leader_api_addr", leader.toString(),
            "leader_ca_cert", toPem(settings.caCertificates()),
            "leader_tls_servername", settings.tlsServerName(),
            "leader_client_cert",
                settings.clientCertificate().flatMap(client -> toPem(client.chain())),
            "leader_client_key", key.map(Secret::value));
    Secret[] secrets = key.stream().toArray(Secret[]::new);
    ClusterChange.send(
        sender, newNode, VaultRequest.of(CliOperations.JOIN).withBody(body, secrets));
  }

  private static Optional<String> toPem(List<X509Certificate> certificates) {
    return certificates.stream().map(PemEncoder::encode).reduce(String::concat);
  }

  /**
   * Makes an unsealed node with {@code ha_storage "raft"} the first member of a new Raft cluster.
   * Unless the exception is an {@link UnclearChangeException}, a failure has changed nothing.
   */
  public void bootstrap(URI node) throws IOException, InterruptedException {
    ClusterChange.send(sender, node, VaultRequest.of(CliOperations.BOOTSTRAP).withBody(Json.of()));
  }
}
