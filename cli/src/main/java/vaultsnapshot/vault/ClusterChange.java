package vaultsnapshot.vault;

import java.io.IOException;
import java.net.URI;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultException.Outcome;
import vaultsnapshot.core.vault.http.VaultRequest;

/** Sends the requests that change a cluster's Raft membership. */
final class ClusterChange {
  private ClusterChange() {}

  /**
   * Sends a request that changes the cluster. Throws {@link UnclearChangeException} if it failed
   * but may have been processed, because it must then not simply be repeated.
   */
  static void send(RequestSender sender, URI address, VaultRequest request)
      throws IOException, InterruptedException {
    try {
      sender.send(address, request).requireSuccess();
    } catch (VaultException failure) {
      throw failure.outcome() == Outcome.UNKNOWN
          ? new UnclearChangeException(
              failure,
              "The change may have been made despite the error. Check the node's log and 'vault-snapshot raft peers' before you repeat it")
          : failure;
    }
  }
}
