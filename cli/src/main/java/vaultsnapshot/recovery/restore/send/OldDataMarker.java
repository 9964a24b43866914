package vaultsnapshot.recovery.restore.send;

import java.io.IOException;
import java.util.UUID;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.RaftApi;
import vaultsnapshot.vault.SessionPinning;

/**
 * A random value that is written to the token's cubbyhole before a restore. The snapshot doesn't
 * contain it, so once it is gone, the snapshot has been applied.
 */
final class OldDataMarker {
  private final String value = UUID.randomUUID().toString();
  private boolean isWritten;

  /** Whether the upload's session is pinned to one node. */
  private boolean isSessionPinned;

  void write(VaultSession uploadSession) throws IOException, InterruptedException {
    isSessionPinned = SessionPinning.isPinned(uploadSession);
    RaftApi.of(uploadSession).writeMarker(value);
    isWritten = true;
  }

  /** Writes the marker if Vault allows it. A batch token, for example, has no cubbyhole. */
  void tryToWrite(VaultSession uploadSession) throws IOException, InterruptedException {
    try {
      write(uploadSession.withTimeout(Restore.SHORT_TIMEOUT));
    } catch (VaultException writeRefused) {
      // The caller goes on without a marker.
    }
  }

  boolean isWritten() {
    return isWritten;
  }

  /**
   * Returns whether a node still has the marker. The response must come from the active node,
   * because a lagging OpenBao standby may never have had it. The restore invalidates the session's
   * pin to the active node, so this pins it again.
   */
  boolean existsOn(VaultSession session) throws VaultException, InterruptedException {
    return RaftApi.of(isSessionPinned ? SessionPinning.pinned(session) : session).hasMarker(value);
  }
}
