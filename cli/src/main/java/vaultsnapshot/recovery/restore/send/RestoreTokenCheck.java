package vaultsnapshot.recovery.restore.send;

import java.io.IOException;
import java.io.InputStream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.RaftApi;

/** Refuses the kinds of token that can't finish a restore. */
public final class RestoreTokenCheck {
  /** A small restore takes about 50 requests, and polling and later checks can take many more. */
  private static final int MIN_USES = 500;

  private RestoreTokenCheck() {}

  /** A token that can't look itself up has an unknown status, which passes both checks. */
  public static void requireUsable(VaultSession session, boolean isNewCluster)
      throws IOException, InterruptedException {
    TokenStatus token = LogicalApi.of(session, "").lookUpToken();
    if (token.hasUseLimit() && token.remainingUses() < MIN_USES) {
      throw new ExplainedException(
          "Your token has a use limit, and could run out in the middle of the restore, which polls the cluster. Use a token without num_uses.");
    }
    if (token.isBatch() && !isNewCluster) {
      throw new ExplainedException(
          "Your token is a batch token, but a restore needs a cubbyhole to notice when it has finished. Log in with a role or user whose token_type is 'service'.");
    }
  }

  /**
   * Throws if an OpenBao control group is the reason why an upload was aborted.
   *
   * <p>A control group responds before the server reads the archive, so the CLI never sees that
   * response. The group also creates a wrapping token, which a pause mistakes for a client's write.
   * Repeating the request with an empty body reveals the response, and can't restore anything.
   */
  static void diagnoseControlGroup(VaultSession activeNode, boolean force)
      throws VaultException, InterruptedException {
    try {
      if (!activeNode.lookUpToken().isRoot()) {
        RaftApi.of(activeNode).restore(InputStream.nullInputStream(), 0, force);
      }
    } catch (VaultException.AwaitsApproval awaitsApproval) {
      throw awaitsApproval;
    } catch (IOException expectedFailure) {
      // Without a control group, the empty request is expected to fail. The caller reports the
      // failure of the original upload.
    }
  }
}
