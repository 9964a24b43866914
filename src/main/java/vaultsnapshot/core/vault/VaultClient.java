package vaultsnapshot.core.vault;

import com.google.gson.JsonObject;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.discovery.ClusterDiscovery;
import vaultsnapshot.core.vault.discovery.DataAddress;
import vaultsnapshot.core.vault.discovery.LeaderStatus;
import vaultsnapshot.core.vault.discovery.NodeStatusReader;
import vaultsnapshot.core.vault.http.ActiveNodePin;
import vaultsnapshot.core.vault.http.HttpTransport;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.RequestThrottle;
import vaultsnapshot.core.vault.http.TrustedHosts;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.LoginApi;

/**
 * Calls the HTTP API of Vault and OpenBao.
 *
 * <p>A request is retried only if no node has processed it. Every call ends at the client's
 * deadline, except for the calls of the CLI's {@code LogicalApi}, which each have their own
 * timeout.
 *
 * <p>Use one client for each run, on one thread. There are two exceptions: any thread may call
 * {@link SnapshotDownload#abort}, and several threads may share a {@code LogicalApi}.
 */
public final class VaultClient implements AutoCloseable {
  private final RequestSender sender;
  private final Function<Login.Aws, JsonObject> awsSigner;

  /** Has no signer for the {@code aws} auth method, so such a login is sent unsigned and fails. */
  public VaultClient(VaultSettings settings, Instant deadline) {
    this(newSender(settings, deadline), _ -> new JsonObject());
  }

  /** Also supports the {@code aws} auth method, whose signed body {@code awsSigner} creates. */
  public VaultClient(
      VaultSettings settings, Function<Login.Aws, JsonObject> awsSigner, Instant deadline) {
    this(newSender(settings, deadline), awsSigner);
  }

  private VaultClient(RequestSender sender, Function<Login.Aws, JsonObject> awsSigner) {
    this.sender = sender;
    this.awsSigner = awsSigner;
  }

  private static RequestSender newSender(VaultSettings settings, Instant deadline) {
    return new RequestSender(
        new HttpTransport(settings),
        new TrustedHosts(settings),
        deadline,
        RateLimitWait.none(),
        RequestThrottle.NONE,
        Optional.empty());
  }

  /** The copy shares this client's connections, so closing either closes both. */
  public VaultClient withDeadline(Instant deadline) {
    return new VaultClient(sender.withDeadline(deadline), awsSigner);
  }

  /** Without this, a client doesn't retry requests that a rate limit quota rejects. */
  public VaultClient withRateLimitWait(RateLimitWait wait) {
    return new VaultClient(sender.withRateLimitWait(wait), awsSigner);
  }

  /** Without this, a client sends every request at once. The copy shares its connections. */
  public VaultClient withThrottle(RequestThrottle throttle) {
    return new VaultClient(sender.withThrottle(throttle), awsSigner);
  }

  /** With a pin, the copy sends its requests only to the pinned node. Empty removes the pin. */
  public VaultClient withPin(Optional<ActiveNodePin> pin) {
    return new VaultClient(sender.withPin(pin), awsSigner);
  }

  public List<URI> addresses() {
    return sender.settings().addresses();
  }

  /** Returns the sender, on which the CLI builds its own requests. */
  public RequestSender sender() {
    return sender;
  }

  /**
   * Finds the active node among the configured addresses and the leaders that standbys report.
   *
   * <p>Each search opens new connections, so that a load balancer can choose another node. Later
   * calls reuse these connections.
   *
   * @throws VaultException if there is no active node now, for example during an election
   */
  public ActiveNode findActiveNode() throws VaultException, InterruptedException {
    return findActiveNode(List.of());
  }

  /** Asks the configured addresses and {@code extraAddresses}, skipping any untrusted extras. */
  public ActiveNode findActiveNode(List<URI> extraAddresses)
      throws VaultException, InterruptedException {
    sender.transport().closeIdleConnections();
    Set<URI> addresses = new LinkedHashSet<>(addresses());
    extraAddresses.stream().filter(this::isTrusted).forEach(addresses::add);
    return new ClusterDiscovery(List.copyOf(addresses), sender).findActiveNode();
  }

  /**
   * Like {@link #findActiveNode()}, for a caller that reports a failure to the user. Failing takes
   * longer, but tells a cluster without a leader from an unreachable leader.
   */
  public ActiveNode findActiveNodeOrDiagnose() throws VaultException, InterruptedException {
    sender.transport().closeIdleConnections();
    return new ClusterDiscovery(addresses(), sender).findActiveNodeOrDiagnose();
  }

  /** Chooses a configured address for reads and writes, possibly a standby's. Sends no token. */
  public DataAddress chooseDataAddress() throws VaultException, InterruptedException {
    sender.transport().closeIdleConnections();
    return new ClusterDiscovery(addresses(), sender).chooseDataAddress();
  }

  /**
   * Checks that the node is still active, and reads its applied Raft index again. Call this just
   * before a download, so that a snapshot with a lower index can be rejected as stale. Also call it
   * before a restore.
   *
   * @return a copy of {@code node} with the higher of its previous index and the new index
   */
  public ActiveNode recheckActiveNode(ActiveNode node) throws VaultException, InterruptedException {
    LeaderStatus status = new NodeStatusReader(sender).pollForActiveNode(node.address());
    if (!status.isLeader()) {
      throw ActiveNodePin.noLongerActiveError(node.address());
    }
    return node.withIndexAtLeast(status.appliedIndex());
  }

  public boolean isTrusted(URI address) {
    return sender.trustedHosts().isTrusted(address);
  }

  /**
   * Logs in to the active node. A {@link Login.Token} needs no login, so this method only checks
   * that it isn't a response-wrapping token.
   *
   * @throws VaultException if Vault refused the login, or the token is a wrapping token. Don't
   *     retry a refused login, because Vault locks a user out after five wrong passwords
   */
  public VaultSession login(ActiveNode node, Login login)
      throws VaultException, InterruptedException {
    return new VaultSession(
        this, node, new LoginApi(sender, awsSigner).logIn(node.address(), login));
  }

  @Override
  public void close() {
    sender.transport().close();
  }
}
