package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hc.core5.http.io.HttpClientConnection;
import vaultsnapshot.core.text.Json;

/**
 * Pins requests to one active node, so that they never move to another node, even after an
 * election.
 *
 * <p>Behind a load balancer, each connection can lead to another node, and an OpenBao standby
 * responds with its own in-flight requests, metrics and data. So a pinned request is only sent on a
 * connection whose node has reported itself as active in {@code sys/leader}. That proves nothing if
 * the balancer routes each request separately, which the caller must rule out first.
 */
public final class ActiveNodePin {
  private final Set<HttpClientConnection> verifiedConnections = ConcurrentHashMap.newKeySet();

  private final boolean acceptsAnyActiveNode;

  /** Empty until the first {@code sys/leader} response of an active node arrives. */
  private Optional<String> pinnedNodeIdentity = Optional.empty();

  /** How many connections in a row were closed right after their {@code sys/leader} check. */
  private int consecutiveCloseCount;

  public ActiveNodePin() {
    this(/* acceptsAnyActiveNode= */ false);
  }

  private ActiveNodePin(boolean acceptsAnyActiveNode) {
    this.acceptsAnyActiveNode = acceptsAnyActiveNode;
  }

  /**
   * Returns a pin that only avoids standbys, so that its requests survive a restore or election.
   */
  public static ActiveNodePin toAnyActiveNode() {
    return new ActiveNodePin(/* acceptsAnyActiveNode= */ true);
  }

  /**
   * Returns whether a response of {@code sys/leader} comes from the pinned node. The first active
   * node that responds becomes the pinned node.
   */
  public synchronized boolean pinOrMatch(JsonObject leaderJson) {
    if (!Json.bool(leaderJson, "is_self").orElse(false)) {
      return false;
    }
    // Identify the node by its cluster address and the time at which it became active. Nodes can
    // share an api_addr, and a listener can hide all addresses.
    Optional<String> reportedIdentity =
        Optional.of(leaderJson.get("leader_cluster_address") + " " + leaderJson.get("active_time"));
    if (pinnedNodeIdentity.isEmpty()) {
      pinnedNodeIdentity = reportedIdentity;
    }
    return acceptsAnyActiveNode || pinnedNodeIdentity.equals(reportedIdentity);
  }

  /**
   * Returns whether a {@code sys/leader} request must verify this connection before it carries a
   * pinned request.
   *
   * <p>Verification stops after three connections in a row were closed after that request, as
   * behind a proxy without keep-alive, where no connection could ever be verified. Such a proxy
   * routes each request separately, so the caller's check for that kind of load balancer covers it.
   */
  synchronized boolean needsVerification(HttpClientConnection connection) {
    boolean hasKeepAlive = consecutiveCloseCount < 3;
    return hasKeepAlive && !verifiedConnections.contains(connection);
  }

  /** Returns and remembers whether a connection may carry pinned requests. */
  synchronized boolean verifyConnection(
      HttpClientConnection connection, JsonObject leaderJson, boolean staysOpen) {
    boolean isPinnedNode = pinOrMatch(leaderJson);
    consecutiveCloseCount = isPinnedNode && !staysOpen ? consecutiveCloseCount + 1 : 0;
    if (isPinnedNode && staysOpen) {
      verifiedConnections.add(connection);
    }
    return isPinnedNode && staysOpen;
  }

  public static VaultException noLongerActiveError(URI address) {
    return VaultException.retryable(
        VaultOperation.LEADER.errorPrefix(address)
            + "the node is no longer the leader, or this address no longer leads to it. Try again in a minute");
  }
}
