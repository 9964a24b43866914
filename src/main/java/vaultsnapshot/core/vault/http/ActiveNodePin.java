package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hc.core5.http.io.HttpClientConnection;
import vaultsnapshot.core.text.Json;

/**
 * Ties requests to one active node, for as long as that node stays active.
 *
 * <p>Behind a load balancer, each connection can lead to another node, and an OpenBao standby
 * responds with its own in-flight requests, metrics and data. So a pinned request is only sent on a
 * connection whose node has reported itself as active in {@code sys/leader}. That proves nothing if
 * the balancer routes each request separately, which the caller must rule out first.
 */
public final class ActiveNodePin {
  private final Set<HttpClientConnection> proven = ConcurrentHashMap.newKeySet();

  /**
   * The pinned node's cluster address and {@code active_time}, from the first response of an active
   * node.
   */
  private Optional<String> leadership = Optional.empty();

  private int closedInARow;

  /** Returns whether a response of {@code sys/leader} comes from the pinned node. */
  public synchronized boolean accepts(JsonObject leader) {
    if (!Json.flag(leader, "is_self").orElse(false)) {
      return false;
    }
    // Nodes can share an api_addr, and a listener can hide all addresses.
    Optional<String> reported =
        Optional.of(leader.get("leader_cluster_address") + " " + leader.get("active_time"));
    if (leadership.isEmpty()) {
      leadership = reported;
    }
    return leadership.equals(reported);
  }

  /**
   * Returns whether a connection must first be verified with {@code sys/leader}. That is impossible
   * behind a proxy without keep-alive, but such a proxy routes each request separately, which the
   * caller checks for.
   */
  synchronized boolean needsProof(HttpClientConnection connection) {
    boolean hasKeepAlive = closedInARow < 3;
    return hasKeepAlive && !proven.contains(connection);
  }

  /** Returns whether the connection on which this response arrived may carry pinned requests. */
  synchronized boolean prove(
      HttpClientConnection connection, JsonObject leader, boolean staysOpen) {
    boolean isPinnedNode = accepts(leader);
    closedInARow = isPinnedNode && !staysOpen ? closedInARow + 1 : 0;
    if (isPinnedNode && staysOpen) {
      proven.add(connection);
    }
    return isPinnedNode && staysOpen;
  }

  /** Returns the failure for an address at which the pinned node is no longer found. */
  public static VaultException lostAt(URI address) {
    return VaultException.temporary(
        VaultOperation.LEADER.at(address)
            + "the node is no longer the leader, or this address no longer leads to it. Try again in a minute");
  }
}
