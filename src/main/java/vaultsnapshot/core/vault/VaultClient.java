package vaultsnapshot.core.vault;

import com.google.gson.JsonObject;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import vaultsnapshot.core.config.Login;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.discovery.ClusterDiscovery;
import vaultsnapshot.core.vault.discovery.LeaderStatus;
import vaultsnapshot.core.vault.discovery.NodeStatusReader;
import vaultsnapshot.core.vault.http.ActiveNodePin;
import vaultsnapshot.core.vault.http.HttpTransport;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.TrustedHosts;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.core.vault.login.LoginApi;
import vaultsnapshot.core.vault.login.VaultToken;

/**
 * Calls the HTTP API of Vault and OpenBao.
 *
 * <p>Every call retries its request only if no node has processed it, and ends at the client's
 * deadline. Only the calls of {@link #data} have their own time limits.
 *
 * <p>Use one client for each run, on one thread. Only {@link SnapshotDownload#abort} may be called
 * from other threads, and {@link #data} returns calls for several threads.
 */
public final class VaultClient implements AutoCloseable {
  /**
   * Enough probes to detect a load balancer that picks one of three nodes at random, with 99.9%
   * probability.
   */
  private static final int PROBES_OF_BALANCER = 7;

  private final RequestSender sender;
  private final Function<Login.Aws, JsonObject> awsSigner;

  /** Creates a client that can't log in with {@code aws}. */
  public VaultClient(VaultSettings settings, Instant deadline) {
    this(settings, ParallelCalls.DEFAULT_THREADS, deadline);
  }

  /**
   * Creates a client that can't log in with {@code aws}.
   *
   * @param parallelism how many calls of {@link #data} may be in flight at once
   */
  public VaultClient(VaultSettings settings, int parallelism, Instant deadline) {
    this(newSender(settings, parallelism, deadline), _ -> new JsonObject());
  }

  /**
   * Creates a client for one run.
   *
   * @param awsSigner creates the signed body of an {@code aws} login
   */
  public VaultClient(
      VaultSettings settings, Function<Login.Aws, JsonObject> awsSigner, Instant deadline) {
    this(newSender(settings, ParallelCalls.DEFAULT_THREADS, deadline), awsSigner);
  }

  private VaultClient(RequestSender sender, Function<Login.Aws, JsonObject> awsSigner) {
    this.sender = sender;
    this.awsSigner = awsSigner;
  }

  private static RequestSender newSender(
      VaultSettings settings, int parallelism, Instant deadline) {
    return new RequestSender(
        new HttpTransport(settings, parallelism),
        new TrustedHosts(settings),
        deadline,
        RateLimitWait.none(),
        Optional.empty());
  }

  /** Returns the same client with another deadline. Closing either of them closes both. */
  public VaultClient until(Instant deadline) {
    return new VaultClient(sender.until(deadline), awsSigner);
  }

  /**
   * Returns the same client with another wait for rate limit quotas. By default, a client doesn't
   * wait.
   */
  public VaultClient with(RateLimitWait wait) {
    return new VaultClient(sender.with(wait), awsSigner);
  }

  VaultClient pinnedTo(Optional<ActiveNodePin> pin) {
    return new VaultClient(sender.pinnedTo(pin), awsSigner);
  }

  /** Returns the configured addresses. */
  public List<URI> addresses() {
    return sender.settings().addresses();
  }

  /** Returns how many calls of {@link #data} may be in flight at once. */
  public int parallelism() {
    return sender.transport().parallelism();
  }

  RequestSender sender() {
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

  /**
   * Finds the active node among the configured addresses and the trusted hosts in {@code others}.
   */
  public ActiveNode findActiveNode(List<URI> others) throws VaultException, InterruptedException {
    sender.transport().closeIdleConnections();
    Set<URI> addresses = new LinkedHashSet<>(addresses());
    others.stream().filter(this::isTrusted).forEach(addresses::add);
    return new ClusterDiscovery(List.copyOf(addresses), sender).find();
  }

  /**
   * Connects to the node and reads its Raft index again. Call this just before a download, because
   * a current snapshot has at least this index, and before a restore.
   *
   * @return the node with the higher of both indexes
   * @throws VaultException if the node no longer leads the cluster
   */
  public ActiveNode refreshRaftIndex(ActiveNode node) throws VaultException, InterruptedException {
    LeaderStatus leadership = new NodeStatusReader(sender).findLeader(node.address());
    if (!leadership.isLeader()) {
      throw ActiveNodePin.lostAt(node.address());
    }
    return node.withIndexAtLeast(leadership.appliedIndex());
  }

  /**
   * Returns whether requests on one connection reach other nodes too. A load balancer that chooses
   * a node only for each connection doesn't count, because the client keeps the one to the leader.
   */
  public boolean alternatesWithStandbys(ActiveNode node)
      throws VaultException, InterruptedException {
    refreshRaftIndex(node);
    try {
      for (int i = 0; i < PROBES_OF_BALANCER; i++) {
        if (!new NodeStatusReader(sender).leadership(node.address()).isLeader()) {
          return true;
        }
      }
      return false;
    } catch (VaultException.CannotServe otherNode) {
      // Don't retry: that would hide a load balancer that routes each request separately, and a
      // pause could then lose writes.
      return true;
    }
  }

  /** Returns whether {@code node} may receive secrets. */
  public boolean isTrusted(URI node) {
    return sender.trustedHosts().contains(node);
  }

  /**
   * Returns the address at which to reach a node, adding the configured path prefix if the node
   * reports a gateway's address.
   */
  public URI locate(URI reported) {
    return sender.trustedHosts().locate(reported).getFirst();
  }

  /** Returns whether the server's binary includes the web UI at {@code /ui}. */
  public boolean hasWebPage(URI node) throws VaultException, InterruptedException {
    VaultResponse response = sender.send(node, VaultRequest.of(VaultOperation.WEB_PAGE, "/ui/"));
    // A server built without the UI also responds with 200, and a page that explains how to get it.
    return response.status() == 200 && !response.body().contains("is not available in this binary");
  }

  /** Sends a request to the first address, and returns the response, whatever its status. */
  public VaultResponse send(VaultRequest request) throws VaultException, InterruptedException {
    return sender.send(addresses().getFirst(), request);
  }

  /** Returns the API for a single node, such as seal status, init and unseal. */
  public SystemApi system() {
    return new SystemApi(sender);
  }

  /**
   * Returns the calls that read and write secrets and other data with {@code token}. Several
   * threads may use them.
   *
   * @param namespace without a slash at its end; empty for the root namespace
   */
  public DataApi data(Secret token, String namespace) {
    return new DataApi(sender, addresses().getFirst(), VaultToken.given(token), namespace);
  }

  /**
   * Logs in to the active node. A {@link Login.Token} is only checked.
   *
   * @throws VaultException if Vault refused the login, or if the given token wraps another one.
   *     Don't repeat it: five wrong passwords lock a user.
   */
  public VaultSession login(ActiveNode node, Login login)
      throws VaultException, InterruptedException {
    return new VaultSession(
        this, node, new LoginApi(sender, awsSigner).token(node.address(), login));
  }

  @Override
  public void close() {
    sender.transport().close();
  }
}
