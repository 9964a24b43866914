package vaultsnapshot.core.vault.discovery;

import com.google.gson.JsonObject;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.ActiveNodePin;
import vaultsnapshot.core.vault.http.HttpTransport;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;

/** Reads a node's health, seal and leader status. These requests need no token. */
public record NodeStatusReader(RequestSender sender) {
  private static final Duration MAX_SEARCH_TIME = Duration.ofSeconds(10);

  /** Throws unless the address leads to an unsealed active node or standby that uses Raft. */
  NodeStatus readStatus(URI address) throws VaultException, InterruptedException {
    requireHealthy(address);
    // Call sys/leader last, so that the Raft index in its response is as recent as possible.
    return toStatus(address, requireUnsealedRaft(address), readLeaderStatus(address));
  }

  /** Reconnects until it reaches the active node, or else returns a standby's status. */
  NodeStatus reconnectToLeader(URI address) throws VaultException, InterruptedException {
    LeaderStatus leadership = pollForActiveNode(address);
    retryUntilNodeServes(() -> requireHealthy(address));
    // A load balancer may pick a sealed node, which doesn't report its cluster's ID and name.
    return toStatus(address, retryUntilNodeServes(() -> requireUnsealedRaft(address)), leadership);
  }

  /** Returns the leader's {@code api_addr}, if the nodes report it. */
  public Optional<String> readLeaderAddress(URI address)
      throws VaultException, InterruptedException {
    return retryUntilNodeServes(() -> readLeaderStatus(address)).leaderAddress();
  }

  /**
   * Returns whether a standby is known to be unable to forward requests to a leader.
   *
   * <p>Its status doesn't show that: {@code sys/leader} keeps naming a dead leader until another is
   * elected. So this sends a request that only a leader handles. It has no token, so a leader
   * returns 403. A standby that can't forward it redirects, fails, or doesn't respond.
   */
  boolean isCutOffFromLeader(URI standby) throws InterruptedException {
    VaultRequest request = VaultRequest.of(VaultOperation.FORWARDING);
    try {
      VaultResponse response =
          retryUntilNodeServes(() -> sender.sendOnceToNodeInService(standby, request));
      return response.status() == 307 || (response.status() >= 500 && !response.isRefusedByPause());
    } catch (VaultException failure) {
      return failure.canRetry();
    }
  }

  @FunctionalInterface
  private interface StatusRequest<T> {
    T send() throws VaultException, InterruptedException;
  }

  /**
   * Returns whether it is worth asking again on a new connection, which may lead to another server
   * behind the same load balancer or DNS name. Status requests change nothing, so that is safe even
   * if a node has processed the first.
   */
  static boolean mayWorkOnNewConnection(VaultException failure) {
    if (failure instanceof VaultException.CannotServe) {
      return true;
    }
    return failure.canRetry()
        && !(failure instanceof VaultException.RateLimited)
        && Failures.causeChain(failure).stream().noneMatch(NodeStatusReader::showsUnreachableHost);
  }

  /**
   * Each further try could take a full timeout. Besides, the HTTP client reports that it can't
   * connect only after it has tried all IP addresses of a name.
   */
  private static boolean showsUnreachableHost(Throwable cause) {
    return cause instanceof InterruptedIOException
        || cause instanceof ConnectException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException;
  }

  /**
   * Runs a request, and retries it on new connections while they lead to servers that can't serve
   * it. A request that is pinned to one node isn't retried.
   */
  private <T> T retryUntilNodeServes(StatusRequest<T> statusRequest)
      throws VaultException, InterruptedException {
    Instant searchDeadline = Instant.now().plus(MAX_SEARCH_TIME);
    for (int i = 1; i < HttpTransport.MAX_BALANCER_TRIES && sender.pin().isEmpty(); i++) {
      Instant start = Instant.now();
      try {
        return statusRequest.send();
      } catch (VaultException failure) {
        // A node that can't serve says so at once, but a gateway may take seconds for each error.
        boolean isTooSlow =
            !(failure instanceof VaultException.CannotServe) && start.isAfter(searchDeadline);
        if (!mayWorkOnNewConnection(failure) || isTooSlow) {
          throw failure;
        }
        sender.transport().waitAndDropConnections(start);
      }
    }
    return statusRequest.send();
  }

  private SealStatus requireUnsealedRaft(URI address) throws VaultException, InterruptedException {
    SealStatus seal = readSealStatus(address);
    if (seal.sealed()) {
      // Retryable, because this address has just passed the health check.
      throw new VaultException.CannotServe(
          VaultOperation.SEAL_STATUS.errorPrefix(address) + "the node is sealed. Unseal it",
          /* canRetry= */ true);
    }

    String storage = seal.storageType().orElse("raft");
    if (!storage.equals("raft")) {
      throw new VaultException(
          "%sthe cluster's storage is '%s', but only Raft storage has snapshots. Back up that storage backend with its own tools"
              .formatted(VaultOperation.SEAL_STATUS.errorPrefix(address), storage));
    }
    return seal;
  }

  private static NodeStatus toStatus(URI address, SealStatus seal, LeaderStatus leadership)
      throws VaultException {
    if (seal.clusterId().isEmpty()) {
      String errorPrefix = VaultOperation.SEAL_STATUS.errorPrefix(address);
      throw VaultException.retryable(
          errorPrefix + "the node reports no cluster_id yet. Try again later");
    }
    return new NodeStatus(address, seal, seal.clusterId().get(), leadership);
  }

  public SealStatus readSealStatus(URI address) throws VaultException, InterruptedException {
    return SealStatus.parse(
            sender.sendForJson(address, VaultRequest.of(VaultOperation.SEAL_STATUS)))
        .orElseThrow(() -> VaultOperation.SEAL_STATUS.missingContentError(address, "seal status"));
  }

  /**
   * Reads {@code sys/leader} on new connections until the active node responds, and returns its
   * response. If the address doesn't lead to the active node, returns a standby's response.
   *
   * <p>Each connection through a load balancer, or to a DNS name with several IP addresses, can
   * lead to another node. The last connection stays open, so the next requests reach the same node.
   */
  public LeaderStatus pollForActiveNode(URI address) throws VaultException, InterruptedException {
    if (sender.pin().isPresent()) {
      // Don't search if requests are pinned to one node. They must not move to a new leader, and a
      // search would close the connections that are verified to reach the pinned node.
      return readLeaderStatus(address);
    }
    Instant searchDeadline = Instant.now().plus(MAX_SEARCH_TIME);
    Optional<LeaderStatus> standby = Optional.empty();
    for (int i = 1;
        i < HttpTransport.MAX_BALANCER_TRIES && Instant.now().isBefore(searchDeadline);
        i++) {
      Instant start = Instant.now();
      try {
        LeaderStatus status = readLeaderStatus(address);
        if (status.isLeader()) {
          return status;
        }
        standby = Optional.of(status);
      } catch (VaultException failedTry) {
        // Keep trying, because the next connection may reach the leader.
      }
      sender.transport().waitAndDropConnections(start);
    }
    try {
      return readLeaderStatus(address);
    } catch (VaultException lastFailure) {
      return standby
          .filter(_ -> mayWorkOnNewConnection(lastFailure))
          .orElseThrow(() -> lastFailure);
    }
  }

  /** With a pin, throws unless the pinned node responds. The first leader to do so gets pinned. */
  public LeaderStatus readLeaderStatus(URI address) throws VaultException, InterruptedException {
    JsonObject leader = sender.sendForJson(address, VaultRequest.of(VaultOperation.LEADER));
    if (sender.pin().isPresent() && !sender.pin().get().pinOrMatch(leader)) {
      throw ActiveNodePin.noLongerActiveError(address);
    }
    return LeaderStatus.parse(leader)
        .orElseThrow(() ->
            VaultOperation.LEADER.missingContentError(
                address,
                "raft_applied_index field, so the server is either too old (you need Vault 1.4.2 or later, or OpenBao) or isn't Vault"));
  }

  private VaultResponse requireHealthy(URI address) throws VaultException, InterruptedException {
    VaultResponse response = sender.send(address, VaultRequest.of(VaultOperation.HEALTH));
    // Trust the status code only if the body is Vault's health JSON. Load balancers and rate limit
    // quotas send the same codes, such as 429 and 503, but without "initialized".
    if (response.json().flatMap(json -> Json.bool(json, "initialized")).isEmpty()) {
      if (response.status() >= 502 && response.status() <= 504 && !response.hasVaultErrors()) {
        throw new VaultException.NoTarget(response.toException());
      }
      response.requireSuccess();
      throw VaultOperation.HEALTH.missingContentError(address, "health status");
    }
    String problem =
        switch (response.status()) {
          // Usable nodes: active (200), standby (429), performance standby (473), and a standby
          // that can't reach the active node (474).
          case 200, 429, 473, 474 -> "";
          case 472 ->
              "is a disaster recovery secondary (472), which has no snapshots. Set VAULT_ADDR to the primary cluster";
          case 501 ->
              "isn't initialized (501). Check that VAULT_ADDR points to the right node. If this is a new cluster, run 'vault operator init'";
          case 503 -> "is sealed (503). Unseal it";
          case 530 -> "was removed from its cluster (530). Remove it from VAULT_ADDR";
          default -> throw response.toException();
        };
    if (problem.isEmpty()) {
      return response;
    }
    String message = VaultOperation.HEALTH.errorPrefix(address) + "the node " + problem;
    // CannotServe makes the caller try another node, even if canRetry says not to repeat the whole
    // search. That wouldn't help for a disaster recovery secondary, whose nodes all return 472.
    throw response.status() == 472
        ? new VaultException(message)
        : new VaultException.CannotServe(message, /* canRetry= */ false);
  }
}
