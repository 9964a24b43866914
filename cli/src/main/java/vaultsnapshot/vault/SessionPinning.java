package vaultsnapshot.vault;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.discovery.NodeStatusReader;
import vaultsnapshot.core.vault.http.ActiveNodePin;
import vaultsnapshot.core.vault.http.OpenResponse;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;

/** Ties a session's requests to one active node. */
public final class SessionPinning {
  /**
   * If a load balancer picks one of three nodes at random for each request, this many {@code
   * sys/leader} requests detect it with 99.9% probability.
   */
  private static final int BALANCER_PROBE_COUNT = 7;

  private SessionPinning() {}

  /**
   * Returns a copy of the session whose requests all go to one node: the node that is active when
   * the copy sends its first request. They don't follow a change of leader. See {@link
   * ActiveNodePin}.
   */
  public static VaultSession pinned(VaultSession session) {
    return withPin(session, Optional.of(new ActiveNodePin()));
  }

  public static VaultSession unpinned(VaultSession session) {
    return withPin(session, Optional.empty());
  }

  public static boolean isPinned(VaultSession session) {
    return session.client().sender().pin().isPresent();
  }

  /** Fills the connection pool, so that later concurrent requests don't have to connect first. */
  public static void warmUpPool(VaultSession session, int count)
      throws IOException, InterruptedException {
    if (count == 0) {
      return;
    }
    // Leave the response unread during the recursive call. It occupies its connection, which forces
    // the next request to use another connection.
    RequestSender sender = session.client().sender();
    VaultRequest request = VaultRequest.of(VaultOperation.SEAL_STATUS);
    try (OpenResponse unread = sender.send(session.node().address(), request, open -> open)) {
      warmUpPool(session, count - 1);
      unread.readAndClose();
    }
  }

  /**
   * Returns whether a load balancer routes each request separately, so that requests on one
   * connection reach standbys as well as the active node. A load balancer that chooses a node once
   * for each connection doesn't count, because the client keeps using its connection to the active
   * node.
   */
  public static boolean detectsPerRequestBalancing(VaultClient vault, ActiveNode node)
      throws VaultException, InterruptedException {
    vault.recheckActiveNode(node);
    try {
      for (int i = 0; i < BALANCER_PROBE_COUNT; i++) {
        if (!new NodeStatusReader(vault.sender()).readLeaderStatus(node.address()).isLeader()) {
          return true;
        }
      }
      return false;
    } catch (VaultException.CannotServe reachedOtherNode) {
      // A sealed, uninitialized or removed node responded, so this request reached another node
      // than the active one. Don't retry: that would hide a load balancer that routes each request
      // separately, and a pause could then lose writes.
      return true;
    }
  }

  private static VaultSession withPin(VaultSession session, Optional<ActiveNodePin> pin) {
    return new VaultSession(session.client().withPin(pin), session.node(), session.token());
  }
}
