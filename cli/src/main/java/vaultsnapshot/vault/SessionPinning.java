package vaultsnapshot.vault;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.ActiveNodePin;
import vaultsnapshot.core.vault.http.OpenResponse;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;

/** Ties a session's requests to one active node. */
public final class SessionPinning {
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

  private static VaultSession withPin(VaultSession session, Optional<ActiveNodePin> pin) {
    return new VaultSession(session.client().withPin(pin), session.node(), session.token());
  }
}
