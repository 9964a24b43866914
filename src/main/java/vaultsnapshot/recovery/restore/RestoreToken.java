package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.io.InputStream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.TokenStatus;

/** Refuses the kinds of token that can't finish a restore. */
public final class RestoreToken {
  /**
   * A small restore takes about 50 requests. Polling and the checks afterwards can take many more.
   */
  private static final int MIN_USES = 500;

  private RestoreToken() {}

  /**
   * Rejects a batch token or one with a low use limit. A token that can't look itself up passes.
   *
   * @param newCluster a forced restore doesn't need the marker in the token's cubbyhole
   */
  public static void require(VaultSession cluster, boolean newCluster)
      throws IOException, InterruptedException {
    TokenStatus token = cluster.data("").ownToken();
    if (token.isLimited() && token.uses() < MIN_USES) {
      throw new ExplainedException(
          "Your token has a use limit, and could run out in the middle of the restore, which polls the cluster. Use a token without num_uses.");
    }
    if (token.isBatch() && !newCluster) {
      throw new ExplainedException(
          "Your token is a batch token, but a restore needs a cubbyhole to notice when it has finished. Log in with a role or user whose token_type is 'service'.");
    }
  }

  /**
   * Checks whether a control group caused an aborted upload. A control group responds before the
   * archive is read, so its response is lost, and its wrapping token looks like a client's write.
   * Repeating the request with an empty body reveals that response, and can't restore anything.
   */
  static void requireNoControlGroup(VaultSession activeNode, boolean force)
      throws VaultException, InterruptedException {
    try {
      if (!activeNode.tokenStatus().isRoot()) {
        activeNode.raft().restore(InputStream.nullInputStream(), 0, force);
      }
    } catch (VaultException.AwaitsApproval held) {
      throw held;
    } catch (IOException rejected) {
      // As expected without a control group. The caller reports the upload's own failure.
    }
  }
}
